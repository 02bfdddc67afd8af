create table stock (id int primary key, amount int not null);
insert into stock values (1, 0), (2, 0);
create table sold (id int primary key);
create table slow (id int primary key);
create trigger slow_delete before delete on slow for each row do sleep(9);
create table wide (id varchar(64) primary key, amount int not null);
insert into wide select concat('row-', md5(seq)), 0 from seq_1_to_8000;
create table events (id int auto_increment primary key, saga text, event text, xid text);
create table seata_state_machine_def (
  id varchar(32) primary key, tenant_id text, app_name text, name text, status text,
  gmt_create datetime(3), ver text, type text, content text, recover_strategy text, comment_ text);
create table seata_state_machine_inst (
  id varchar(128) primary key, machine_id text, tenant_id text, parent_id text, business_key text,
  gmt_started datetime(3), gmt_end datetime(3), status text, compensation_status text,
  is_running bool, gmt_updated datetime(3), start_params text, end_params text, excep blob);
create table seata_state_inst (
  id varchar(48), machine_inst_id varchar(128), name text, type text, business_key text,
  gmt_started datetime(3), service_name text, service_method text, service_type text,
  is_for_update bool, status text, input_params text, output_params text, excep blob,
  gmt_end datetime(3), gmt_updated datetime(3), state_id_compensated_for text,
  state_id_retried_for text, primary key (id, machine_inst_id))
