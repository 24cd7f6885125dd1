<?xml version="1.0" encoding="UTF-8"?>
<!-- Connect and MirrorMaker with their own version of Kafka, in lib/connect. Their other libraries
     are those of Kafka's tools. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.milena</groupId>
    <artifactId>libraries</artifactId>
    <version>1</version>
  </parent>
  <artifactId>connect</artifactId>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-mirror</artifactId>
      <version>${connect.version}</version>
    </dependency>
    <!-- The build could not resolve 4.3.2 of this extension. It uses only Connect's public API. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-basic-auth-extension</artifactId>
      <version>4.3.1</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>connect-file</artifactId>
      <version>${connect.version}</version>
    </dependency>
    <!-- This holds connect-plugin-path, which needs none of the broker's jars. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-tools</artifactId>
      <version>${connect.version}</version>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>workers</id>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>org.apache.kafka</includeGroupIds>
              <excludeArtifactIds>connect-file</excludeArtifactIds>
              <outputDirectory>${out}/lib/connect</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>file-connectors</id>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeArtifactIds>connect-file</includeArtifactIds>
              <outputDirectory>${out}/libs</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
