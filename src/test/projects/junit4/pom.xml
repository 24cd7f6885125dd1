<?xml version="1.0" encoding="UTF-8"?>
<!-- Plain JUnit 4, with the oldest clients that Kafka serves. It tests the program of junit5. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>shop</groupId>
    <artifactId>projects</artifactId>
    <version>1</version>
  </parent>
  <artifactId>junit4</artifactId>
  <properties>
    <kafka.version>2.1.1</kafka.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>junit</groupId>
      <artifactId>junit</artifactId>
      <version>4.13.2</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <sourceDirectory>../junit5/src/main/java</sourceDirectory>
  </build>
</project>
