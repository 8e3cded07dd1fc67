package io.whatnot.tables;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import java.util.Locale;
import java.util.function.Supplier;

/** All tables have the same columns, so that one program can write any. */
@SuppressWarnings("ImmutableEnumChecker") // the suppliers have no state
enum Table {
    ORG(Org::new, null, ""),
    TEAM(Team::new, ORG, "on delete cascade"),
    STAFF(Staff::new, TEAM, "on delete set null on update cascade"),
    ROLE(Role::new, null, ""),
    ROLE_MENU(RoleMenu::new, ROLE, "on delete cascade on update cascade"),
    MENU(Menu::new, null, ""),
    AUDIT(Audit::new, null, "");

    final Supplier<Row> entity;

    /** Null for none. */
    final Table parent;

    private final String rules;

    Table(Supplier<Row> entity, Table parent, String rules) {
        this.entity = entity;
        this.parent = parent;
        this.rules = rules;
    }

    String definition() {
        String key = parent == null ? "" : ", foreign key (parent) references " + parent + " (id) " + rules;
        return "create table " + this + " (id int primary key, name varchar(20), parent int" + key + ")";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    @MappedSuperclass
    static class Row {
        @Id
        int id;

        String name;
        Integer parent;
    }

    @Entity(name = "org")
    static class Org extends Row {}

    @Entity(name = "team")
    static class Team extends Row {}

    @Entity(name = "staff")
    static class Staff extends Row {}

    @Entity(name = "role")
    static class Role extends Row {}

    @Entity(name = "role_menu")
    static class RoleMenu extends Row {}

    @Entity(name = "menu")
    static class Menu extends Row {}

    @Entity(name = "audit")
    static class Audit extends Row {}
}
