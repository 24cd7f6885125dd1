<?xml version="1.0" encoding="UTF-8"?>
<!-- Kafka's tools and broker, in lib/tools. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.milena</groupId>
    <artifactId>libraries</artifactId>
    <version>1</version>
  </parent>
  <artifactId>tools</artifactId>
  <packaging>pom</packaging>

  <properties>
    <!-- The tools take these from lib/. -->
    <shared>${shared.libraries},kafka-clients,kafka-group-coordinator-api,kafka-storage-api</shared>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-tools</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-slf4j2-impl</artifactId>
      <version>${log4j.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>shipped</id>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <excludeArtifactIds>${shared}</excludeArtifactIds>
              <outputDirectory>${out}/lib/tools</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- A node's plugins count on the libraries of Kafka's broker, which exclude Connect's. -->
            <id>for-plugins</id>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <excludeGroupIds>org.eclipse.jetty,org.glassfish</excludeGroupIds>
              <excludeArtifactIds>${shared},connect-api,connect-json,connect-runtime,connect-transforms</excludeArtifactIds>
              <prefix>tools</prefix>
              <outputFile>${out}/lib/plugins.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>for-connect</id>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <excludeGroupIds>org.apache.kafka</excludeGroupIds>
              <excludeArtifactIds>${shared}</excludeArtifactIds>
              <prefix>tools</prefix>
              <outputFile>${out}/lib/connect.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <!-- Tests compare Milena with a Kafka that has only its own libraries. -->
            <id>for-tests</id>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <excludeArtifactIds>slf4j-simple</excludeArtifactIds>
              <outputDirectory>${out}/kafka-tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
