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

  <properties>
    <!-- The version that Connect brings has known vulnerabilities. -->
    <jetty.version>12.0.41</jetty.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.eclipse.jetty</groupId>
        <artifactId>jetty-bom</artifactId>
        <version>${jetty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty.ee10</groupId>
        <artifactId>jetty-ee10-bom</artifactId>
        <version>${jetty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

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
