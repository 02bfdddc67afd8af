-- The shop's database; dumped with its schema
/*!40101 SET NAMES utf8mb4 */;
DROP TABLE IF EXISTS `config_info`;
CREATE TABLE `config_info` (
  `id` bigint NOT NULL AUTO_INCREMENT,
  `data_id` varchar(255) NOT NULL COMMENT 'name; unique',
  `group_id` varchar(128) DEFAULT NULL,
  `content` longtext NOT NULL,
  `tenant_id` varchar(128) DEFAULT '',
  PRIMARY KEY (`id`)
) ENGINE=InnoDB;
LOCK TABLES `config_info` WRITE;
INSERT INTO `config_info` VALUES
(1,'shared.yaml','SHOP','spring:\n  data:\n    redis:\n      host: cache\n      password: 123456\n','shop'),
(2,'motto.txt','SHOP','It\'s \"订单\"; it''s C:\\users\\d+ 100%\r\n-- end','shop');
UNLOCK TABLES;
INSERT INTO tenant_info (tenant_id, tenant_name, tenant_desc, gmt_create) VALUES ('shop', 'The shop', NULL, now());
INSERT INTO users (username, password) VALUES ('nacos', 'a hash');
