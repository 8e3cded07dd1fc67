package io.whatnot.node.faults.clients;

import io.whatnot.client.Access;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Right;
import java.util.Random;

/** W9: gives a user the right to write, and takes it away, again and again; {@link RightsUseLoad} writes as that user meanwhile. */
final class RightsLoad implements Load {
    static final String ROOT = "/w9";

    private final Client client;
    private final Access access;
    private final String user;
    private final String role;

    RightsLoad(Client client, NamespaceManager administrator) {
        this.client = client;
        this.access = administrator.access();
        this.user = Certificates.user(client.name());
        this.role = "writer-" + user;
    }

    @Override
    public void step(Random random) throws InterruptedException {
        boolean grants = random.nextBoolean();
        if (grants && !permit()) {
            return;
        }
        long id = client.history().begin("right " + user + " " + grants);
        try {
            Revision revision = grants ? access.grant(user, role) : access.revoke(user, role);
            client.history().answer(id, "ok " + revision);
        } catch (WhatnotException e) {
            if (e.code() == ErrorCode.INVALID_ARGUMENT && !grants) {
                client.history().answer(id, "none"); // the user comes to be with the first grant
            } else {
                client.failed(id, e);
            }
        }
    }

    /** The role is there with its permission, also after the cluster has lost its memory. */
    private boolean permit() throws InterruptedException {
        try {
            access.add(role, Permission.allow("faults", ROOT, Right.WRITE));
            return true;
        } catch (WhatnotException e) {
            return false; // the cluster is busy with a fault
        }
    }
}
