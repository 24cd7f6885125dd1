lowercaseOutputName: true
rules:
  - pattern: kafka.(\w+)<type=(\w+), name=(\w+), topic=(.+), partition=(\d+)><>Value
    name: kafka_$1_$2_$3
    labels: {topic: $4, partition: $5}
  - pattern: kafka.(\w+)<type=(\w+), name=(\w+), topic=(.+)><>Value
    name: kafka_$1_$2_$3
    labels: {topic: $4}
  - pattern: kafka.(\w+)<type=(\w+), name=(\w+)><>Value
    name: kafka_$1_$2_$3
