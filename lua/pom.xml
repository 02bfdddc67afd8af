<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mainstay</groupId>
    <artifactId>mainstay</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>mainstay-lua</artifactId>
  <name>Mainstay: Lua</name>
  <dependencies>
    <dependency><groupId>io.mainstay</groupId><artifactId>mainstay-platform</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
