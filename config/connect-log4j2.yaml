# Logging for Kafka Connect and MirrorMaker. To use another file, set:
#   KAFKA_LOG4J_OPTS=-Dlog4j2.configurationFile=FILE
Configuration:
  Appenders:
    Console:
      name: out
      PatternLayout:
        pattern: "[%d] %p %X{connector.context}%m (%c)%n"
  Loggers:
    Root:
      level: INFO
      AppenderRef:
        ref: out
