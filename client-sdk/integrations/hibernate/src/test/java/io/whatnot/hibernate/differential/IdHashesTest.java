package io.whatnot.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.hibernate.internal.cluster.Hashes;
import io.whatnot.hibernate.internal.invalidation.KeyColumns;
import java.util.List;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.junit.jupiter.api.Test;

final class IdHashesTest {
    /** Writers name a row by its columns, and readers of the release b1529a0a by its disassembled id. */
    @Test
    void theColumnsOfAnIdGiveTheHashOfTheId() {
        ClassLoader loader = getClass().getClassLoader();
        List<Family> families = Family.all(loader).stream()
                .filter(family -> family.name().endsWith("-ids"))
                .toList();
        try (Side side = new Side(false, Variant.DEFAULTS, loader, families);
                SessionImplementor session =
                        (SessionImplementor) side.instances().get(0).openSession()) {
            assertThat(families.stream().flatMap(family -> family.types().stream()))
                    .hasSizeGreaterThan(10)
                    .allSatisfy(type -> {
                        EntityPersister entity =
                                session.getFactory().getMappingMetamodel().getEntityDescriptor(type);
                        Object id = Ids.of(type, 1);

                        assertThat(Hashes.ofRow(1, KeyColumns.idOf(entity, id, session)))
                                .isEqualTo(Hashes.ofRow(
                                        1, entity.getIdentifierType().disassemble(id, session.getFactory())));
                    });
        }
    }
}
