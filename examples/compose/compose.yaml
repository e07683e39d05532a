# Three Quorate controllers and three Apache Kafka brokers on one machine, without TLS. See docs/operating/containers.md.
# Clients connect to localhost:29092, and the console is at http://localhost:8080.
name: quorate

x-cluster: &cluster
  CLUSTER_ID: ${CLUSTER_ID:-bT0vXk3pQ8yJc1mR5uHw2A}
  KAFKA_CONTROLLER_QUORUM_VOTERS: 3000@controller-3000:9093,3001@controller-3001:9093,3002@controller-3002:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2

x-controller: &controller
  image: ${QUORATE_IMAGE:-quorate}
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

x-controller-variables: &controller-variables
  <<: *cluster
  KAFKA_PROCESS_ROLES: controller
  KAFKA_LISTENERS: CONTROLLER://:9093
  # Only the console needs these two. The token of the administrator is derived from the second one.
  KAFKA_QUORATE_HTTP_LISTENER: http://:8080
  BOOTSTRAP_TOKEN: ${BOOTSTRAP_TOKEN:-this-is-no-secret-and-only-for-a-trial}

x-broker: &broker
  image: ${KAFKA_IMAGE:-apache/kafka:4.3.1}
  restart: unless-stopped
  depends_on: [controller-3000, controller-3001, controller-3002]

x-broker-variables: &broker-variables
  <<: *cluster
  KAFKA_PROCESS_ROLES: broker
  KAFKA_LISTENERS: INTERNAL://:19092,HOST://:9092
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  # A restarted controller gets a new address. Java would keep the old one for 30 s, which is longer than a broker's session.
  KAFKA_OPTS: -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1

services:
  controller-3000:
    <<: *controller
    environment:
      <<: *controller-variables
      KAFKA_NODE_ID: 3000
    volumes: ["controller-3000:/var/lib/kafka/data"]
    ports: ["127.0.0.1:8080:8080"]

  controller-3001:
    <<: *controller
    environment:
      <<: *controller-variables
      KAFKA_NODE_ID: 3001
    volumes: ["controller-3001:/var/lib/kafka/data"]
    ports: ["127.0.0.1:8081:8080"]

  controller-3002:
    <<: *controller
    environment:
      <<: *controller-variables
      KAFKA_NODE_ID: 3002
    volumes: ["controller-3002:/var/lib/kafka/data"]
    ports: ["127.0.0.1:8082:8080"]

  broker-1:
    <<: *broker
    environment:
      <<: *broker-variables
      KAFKA_NODE_ID: 11
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker-1:19092,HOST://localhost:29092
    volumes: ["broker-1:/var/lib/kafka/data"]
    ports: ["127.0.0.1:29092:9092"]

  broker-2:
    <<: *broker
    environment:
      <<: *broker-variables
      KAFKA_NODE_ID: 12
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker-2:19092,HOST://localhost:29093
    volumes: ["broker-2:/var/lib/kafka/data"]
    ports: ["127.0.0.1:29093:9092"]

  broker-3:
    <<: *broker
    environment:
      <<: *broker-variables
      KAFKA_NODE_ID: 13
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://broker-3:19092,HOST://localhost:29094
    volumes: ["broker-3:/var/lib/kafka/data"]
    ports: ["127.0.0.1:29094:9092"]

volumes:
  controller-3000:
  controller-3001:
  controller-3002:
  broker-1:
  broker-2:
  broker-3:
