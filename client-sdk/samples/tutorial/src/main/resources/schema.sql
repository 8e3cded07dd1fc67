create table product (name varchar(20) primary key, stock int not null, price int not null);
insert into product values ('tea', 100, 10);
