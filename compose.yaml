# One node without security, for development: docker compose up (see docs/containers.md)
# Clients connect to 127.0.0.1:9092 from the host, and to milena:19092 from the network "milena".
services:
  milena:
    build: .
    image: localhost/milena
    pull_policy: build
    ports:
      - 127.0.0.1:9092:9092 # Kafka clients
      - 127.0.0.1:9404:9404 # console and metrics
      - 127.0.0.1:8081:8081 # schema registry
    environment:
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: CONTAINERS://:19092,HOST://:9092,CONTROLLER://:9192
      KAFKA_ADVERTISED_LISTENERS: CONTAINERS://milena:19092,HOST://127.0.0.1:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTAINERS:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: CONTAINERS
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@milena:9192
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: "1"
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: "0"
      KAFKA_MILENA_HTTP_LISTENER: 0.0.0.0:9404
      KAFKA_MILENA_HTTP_WRITE: "true"
      KAFKA_MILENA_REST_LISTENER: 0.0.0.0:8081
    volumes:
      - data:/var/lib/kafka/data
    healthcheck:
      test: [CMD, wget, -qO-, "http://127.0.0.1:9404/health/ready"]
      interval: 2s
      retries: 60
    stop_grace_period: 60s

networks:
  default:
    name: milena

volumes:
  data:
