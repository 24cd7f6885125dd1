# Three nodes without security, for development (see docs/containers.md):
# docker compose build && docker compose -f compose.three-nodes.yaml up
# Clients connect to 127.0.0.1:9092 from the host, and to milena-1:19092 from the network "milena".
x-node: &node
  image: localhost/milena
  pull_policy: never
  healthcheck:
    test: [CMD, wget, -qO-, "http://127.0.0.1:9404/health/ready"]
    interval: 2s
    retries: 60
  stop_grace_period: 60s

x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: CONTAINERS://:19092,HOST://:9092,CONTROLLER://:9192
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTAINERS:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: CONTAINERS
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@milena-1:9192,2@milena-2:9192,3@milena-3:9192
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_DEFAULT_REPLICATION_FACTOR: "3"
  KAFKA_MIN_INSYNC_REPLICAS: "2"
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: "0"
  KAFKA_MILENA_HTTP_LISTENER: 0.0.0.0:9404
  KAFKA_MILENA_HTTP_WRITE: "true"
  KAFKA_MILENA_REST_LISTENER: 0.0.0.0:8081
  # For the milena command in these containers.
  MILENA_BOOTSTRAP: milena-1:19092,milena-2:19092,milena-3:19092

services:
  milena-1:
    <<: *node
    ports:
      - 127.0.0.1:9092:9092 # Kafka clients
      - 127.0.0.1:9404:9404 # console and metrics
      - 127.0.0.1:8081:8081 # schema registry
    environment:
      <<: *settings
      KAFKA_NODE_ID: "1"
      KAFKA_ADVERTISED_LISTENERS: CONTAINERS://milena-1:19092,HOST://127.0.0.1:9092
    volumes:
      - data-1:/var/lib/kafka/data

  milena-2:
    <<: *node
    ports:
      - 127.0.0.1:9093:9092
      - 127.0.0.1:9405:9404
      - 127.0.0.1:8082:8081
    environment:
      <<: *settings
      KAFKA_NODE_ID: "2"
      KAFKA_ADVERTISED_LISTENERS: CONTAINERS://milena-2:19092,HOST://127.0.0.1:9093
    volumes:
      - data-2:/var/lib/kafka/data

  milena-3:
    <<: *node
    ports:
      - 127.0.0.1:9094:9092
      - 127.0.0.1:9406:9404
      - 127.0.0.1:8083:8081
    environment:
      <<: *settings
      KAFKA_NODE_ID: "3"
      KAFKA_ADVERTISED_LISTENERS: CONTAINERS://milena-3:19092,HOST://127.0.0.1:9094
    volumes:
      - data-3:/var/lib/kafka/data

networks:
  default:
    name: milena

volumes:
  data-1:
  data-2:
  data-3:
