<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent, so that the root's managed versions (Netty, Jackson, ...) do not leak into importing projects. -->
  <groupId>io.mainstay</groupId>
  <artifactId>mainstay-bom</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Mainstay: bill of materials</name>
  <description>Versions of the Mainstay artifacts that applications can depend on.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-transactions-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-transactions-spring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-spring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-spring-boot3-starter</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
</project>
