<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.5.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>mainstay-head-eureka</artifactId>
  <name>Mainstay: Eureka head</name>
  <properties>
    <test.forks>2</test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-common</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-platform</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-access</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-registry</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-base</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-head-web</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <!-- Reference implementations for tests: the transports and codecs of Netflix and Spring. -->
    <dependency><groupId>com.netflix.eureka</groupId><artifactId>eureka-client</artifactId><version>${eureka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.netflix.eureka</groupId><artifactId>eureka-client-jersey3</artifactId><version>${eureka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-starter-netflix-eureka-client</artifactId><version>${spring-cloud-netflix.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-webflux</artifactId><version>${spring-framework.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.projectreactor.netty</groupId><artifactId>reactor-netty-http</artifactId><version>${reactor-netty.version}</version><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
