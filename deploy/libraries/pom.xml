<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves the programs of Apache Kafka that Milena ships. They bring their own Scala, Jackson and
     PCollections, so they can't be dependencies of Milena. deploy/layout.xml runs this build, and
     passes it the versions and the output directory. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.milena</groupId>
  <artifactId>libraries</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>tools</module>
    <module>connect</module>
  </modules>

  <build>
    <defaultGoal>generate-resources</defaultGoal>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
