<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay-formats</artifactId>
    <version>0.5.0</version>
    <relativePath>../../codegen/formats</relativePath>
  </parent>
  <artifactId>mainstay-gateway</artifactId>
  <name>Mainstay: gateway</name>
  <dependencies>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-common</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-platform</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-registry</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-keyspace</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-lua</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-configuration</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- Spring's request matchers, for differential tests. -->
    <dependency><groupId>org.springframework</groupId><artifactId>spring-web</artifactId><version>${spring-framework.version}</version><scope>test</scope></dependency>
    <!-- Spring's property loaders and Binder, for differential tests. -->
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot</artifactId><version>${spring-boot.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.7</version><scope>test</scope></dependency>
  </dependencies>
</project>
