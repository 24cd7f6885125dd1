<?xml version="1.0" encoding="UTF-8"?>
<!-- What this example needs beside Milena. examples/run fetches it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>milena.examples</groupId>
  <artifactId>projection</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.lightbend.akka</groupId>
      <artifactId>akka-projection-jdbc_2.13</artifactId>
      <version>1.2.5</version>
      <exclusions>
        <!-- Milena brings Akka and Scala. -->
        <exclusion><groupId>com.typesafe.akka</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.scala-lang</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>2.3.232</version>
    </dependency>
  </dependencies>
</project>
