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
  <artifactId>mainstay-rocketmq</artifactId>
  <name>Mainstay: RocketMQ</name>
  <dependencies>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-common</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-platform</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-access</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-messaging</artifactId></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-topics</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-kernel</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-topics</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- The oracle of MessageFilterTest. -->
    <dependency>
      <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-filter</artifactId><version>5.3.3</version><scope>test</scope>
      <exclusions><exclusion><groupId>org.apache.rocketmq</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
