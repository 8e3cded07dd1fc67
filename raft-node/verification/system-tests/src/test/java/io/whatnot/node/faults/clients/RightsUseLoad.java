package io.whatnot.node.faults.clients;

import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.util.Random;

/** W9's other half: writes as a user whose right to do so comes and goes. */
final class RightsUseLoad implements Load {
    private final Client client;
    private final Namespace namespace;
    private final String user;

    RightsUseLoad(Client client, Namespace namespace) {
        this.client = client;
        this.namespace = namespace;
        this.user = Certificates.user(client.name());
    }

    @Override
    public void step(Random random) throws InterruptedException {
        long id = client.history().begin("rightful " + user);
        try {
            Result.Written written = namespace.put(RightsLoad.ROOT + "/" + user, Value.of(client.name()), Put.with());
            client.history().answer(id, "ok " + written.revision());
        } catch (WhatnotException e) {
            if (e.code() == ErrorCode.PERMISSION_DENIED) {
                client.history().answer(id, "denied");
            } else {
                client.failed(id, e);
            }
        }
    }
}
