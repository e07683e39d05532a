name: Set up Java
description: Installs the JDK and the Maven that the tests with Kafka need.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
    # The runner's own Maven may be too old for the tests, but it can download a newer one.
    - run: |
        mvn -B -q dependency:copy "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
      shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
