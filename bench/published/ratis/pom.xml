<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>ratis-map</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
      <version>${ratis.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.7</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>2.0.7</version>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>ratis2</id>
    </profile>
    <!-- Ratis 3 needs an implementation of its metrics, which Ratis 2 includes. The default one lacks 3.2.1. -->
    <profile>
      <id>ratis3</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.ratis</groupId>
          <artifactId>ratis-metrics-dropwizard3</artifactId>
          <version>${ratis.version}</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
