# Prometheus rules. Each keeps the labels of its target, so one file serves any number of quorums. See docs/operating/metrics.md.
groups:
  - name: quorate
    rules:
      - alert: QuorumUnreachable
        expr: up{job=~"quorate.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot read the metrics. The gateway is down, or it refuses the access token."
      - alert: NoActiveController
        expr: count without (controller_id) (quorate_controller_up) unless max without (controller_id) (kafka_controller_kafkacontroller_activecontrollercount) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Metadata cannot be changed and brokers cannot start. Check quorate_controller_up."
      - alert: SeveralActiveControllers
        expr: sum without (controller_id) (kafka_controller_kafkacontroller_activecontrollercount) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "More than one controller has been active for longer than an election takes."
      - alert: OfflinePartitions
        expr: max without (controller_id) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Partitions without a leader can be neither written nor read. Their brokers are fenced or unregistered."
      - alert: FencedBrokers
        expr: max without (controller_id) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Registered brokers send no heartbeats. quorate status shows which."
      - alert: ControllerDown
        expr: quorate_controller_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Controller {{ $labels.controller_id }} does not respond. With three controllers, the quorum stops if another one fails."
      - alert: BrokerAhead
        expr: quorate_brokers_ahead > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A broker has metadata that the quorum lacks, and gets no more. See docs/operating/backup.md."
      - alert: ControllerEmpty
        expr: quorate_controller_formatted == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Controller {{ $labels.controller_id }} has lost its storage and does not vote. Run quorate format-empty."
      - alert: VoterBehind
        expr: max without (controller_id) (quorate_voter_lag_records) > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Voter {{ $labels.voter_id }} does not keep up and may be unable to replace the leader."
      - alert: SlowCommits
        expr: histogram_quantile(0.99, sum without (controller_id) (rate(quorate_commit_latency_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A majority of the controllers is slow to store records."
      - alert: FrequentElections
        expr: max without (controller_id) (increase(kafka_controller_kafkacontroller_newactivecontrollerscount[10m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "The quorum elects a new leader again and again. quorate_leader_changes_total has the causes."
      - alert: UncleanElections
        expr: max without (controller_id) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A partition leader was elected that may lack acknowledged records."
