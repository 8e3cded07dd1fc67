package io.whatnot.core.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.AccessCommand;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.KeyCommand;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.v1.V1;
import java.util.List;

/** Requests, as clients send them and the log keeps them. */
public final class RequestCodec {
    private RequestCodec() {}

    /** The bytes of a request. */
    public static ByteString encode(Request request) {
        V1.Request.Builder message = V1.Request.newBuilder()
                .setSession(request.session())
                .setSequence(request.sequence())
                .setMark(request.mark())
                .setOwner(request.owner())
                .setAfter(request.after())
                .setDeferredAt(request.deferredMillis());
        request.ended().forEach(message::addEnded); // addAllEnded is slow even for an empty list
        Command command = request.command();
        switch (command) {
            case LeaseCommand lease -> put(message, lease);
            case ElementCommand element -> put(message, element);
            case Transaction transaction -> message.setTransact(TransactionCodec.encode(transaction));
            case SessionCommand session -> put(message, session);
            case NamespaceCommand namespace -> put(message, namespace);
            case AdminCommand admin -> put(message, admin);
            case ClusterCommand cluster -> put(message, cluster);
            case PoolCommand pool -> put(message, pool);
            case PruneCommand prune -> put(message, prune);
            case AccessCommand access -> AccessCodec.put(message, access);
            case KeyCommand key -> message.setKeyCommand(KeyCodec.encode(key));
        }
        return message.build().toByteString();
    }

    private static void put(V1.Request.Builder message, LeaseCommand command) {
        switch (command) {
            case LeaseCommand.Acquire acquire -> {
                V1.Acquire.Builder body = V1.Acquire.newBuilder()
                        .setNamespace(acquire.namespace())
                        .setTtl(acquire.ttlMillis())
                        .setWait(acquire.waitMillis())
                        .setLabel(acquire.label())
                        .setCached(acquire.cached())
                        .setCopyOf(acquire.copyOf())
                        .setAsyncRelease(acquire.asyncRelease());
                acquire.targets().forEach(target -> body.addTargets(CommonCodec.encode(target)));
                message.setAcquire(body);
            }
            case LeaseCommand.Renew renew ->
                message.setRenew(V1.Renew.newBuilder().setLease(renew.lease()).setTtl(renew.ttlMillis()));
            case LeaseCommand.Adopt adopt ->
                message.setAdopt(V1.Adopt.newBuilder().setLease(adopt.lease()));
            case LeaseCommand.Release release ->
                message.setRelease(V1.Release.newBuilder().setLease(release.lease()));
            case LeaseCommand.Cancel cancel ->
                message.setCancel(V1.Cancel.newBuilder().setRequest(cancel.request()));
        }
    }

    private static void put(V1.Request.Builder message, ElementCommand command) {
        switch (command) {
            case ElementCommand.Register register -> message.setRegister(ElementCodec.encode(register));
            case ElementCommand.PutKey put -> message.setPutKey(ElementCodec.encode(put));
            case ElementCommand.RegisterUnique unique -> message.setRegisterUnique(ElementCodec.encode(unique));
            case ElementCommand.Put put -> message.setPut(ElementCodec.encode(put));
            case ElementCommand.Delete delete -> message.setDelete(ElementCodec.encode(delete));
        }
    }

    private static void put(V1.Request.Builder message, SessionCommand command) {
        switch (command) {
            case SessionCommand.Open open ->
                message.setOpenSession(V1.OpenSession.newBuilder()
                        .setSecret(CommonCodec.encode(open.secret()))
                        .setTtl(open.ttlMillis())
                        .setName(open.name())
                        .setUser(open.user()));
            case SessionCommand.Reclaim reclaim -> {
                V1.ReclaimSession.Builder body = V1.ReclaimSession.newBuilder()
                        .setSecret(CommonCodec.encode(reclaim.secret()))
                        .setSession(reclaim.session())
                        .setEpoch(reclaim.epoch())
                        .setTtl(reclaim.ttlMillis())
                        .setName(reclaim.name())
                        .setMark(reclaim.mark())
                        .addAllOutstanding(reclaim.outstanding())
                        .setMore(reclaim.more())
                        .setUser(reclaim.user());
                reclaim.held().forEach(held -> body.addHeld(encode(held)));
                message.setReclaimSession(body);
            }
            case SessionCommand.Heartbeat _ -> message.setHeartbeat(V1.Heartbeat.getDefaultInstance());
            case SessionCommand.Close _ -> message.setCloseSession(V1.CloseSession.getDefaultInstance());
        }
    }

    private static V1.HeldLease encode(SessionCommand.Held held) {
        V1.HeldLease.Builder body = V1.HeldLease.newBuilder()
                .setSequence(held.sequence())
                .setOwner(held.owner())
                .setNamespace(held.lease().namespace())
                .setTtl(held.lease().ttlMillis())
                .setLabel(held.lease().label())
                .setToken(held.token().value());
        held.lease().targets().forEach(target -> body.addTargets(CommonCodec.encode(target)));
        return body.build();
    }

    private static SessionCommand.Held decode(V1.HeldLease held) {
        return new SessionCommand.Held(
                held.getSequence(),
                held.getOwner(),
                new LeaseCommand.Acquire(
                        held.getNamespace(), targets(held.getTargetsList()), held.getTtl(), 0, held.getLabel()),
                new Token(held.getToken()));
    }

    private static void put(V1.Request.Builder message, NamespaceCommand command) {
        switch (command) {
            case NamespaceCommand.Create create ->
                message.setCreateNamespace(V1.CreateNamespace.newBuilder().setNamespace(create.namespace()));
            case NamespaceCommand.CreateForKeys create ->
                message.setCreateKeyNamespace(V1.CreateNamespace.newBuilder().setNamespace(create.namespace()));
            case NamespaceCommand.Drop drop ->
                message.setDropNamespace(V1.DropNamespace.newBuilder().setNamespace(drop.namespace()));
        }
    }

    private static void put(V1.Request.Builder message, AdminCommand command) {
        switch (command) {
            case AdminCommand.Revoke revoke ->
                message.setAdminRevoke(V1.AdminRevoke.newBuilder()
                        .setSession(revoke.lease().session())
                        .setSequence(revoke.lease().sequence())
                        .setOnlyWaiting(revoke.onlyWaiting()));
            case AdminCommand.EndSession end ->
                message.setAdminEndSession(V1.AdminEndSession.newBuilder().setSession(end.session()));
            case AdminCommand.DropNamespace drop ->
                message.setAdminDropNamespace(V1.AdminDropNamespace.newBuilder().setNamespace(drop.namespace()));
            case AdminCommand.ChangeSettings change -> {
                V1.AdminChangeSettings.Builder body = V1.AdminChangeSettings.newBuilder();
                change.settings()
                        .forEach(setting -> body.addSettings(
                                V1.Setting.newBuilder().setName(setting.name()).setValue(setting.value())));
                message.setAdminChangeSettings(body);
            }
            case AdminCommand.SwitchDeadlockBreak change ->
                message.setAdminSwitchDeadlockBreak(V1.AdminSwitchDeadlockBreak.newBuilder()
                        .setNamespace(change.namespace())
                        .setOn(change.on()));
            case AdminCommand.EndRecovery _ -> message.setAdminEndRecovery(V1.AdminEndRecovery.getDefaultInstance());
            case AdminCommand.RaiseLevel raise ->
                message.setAdminRaiseLevel(V1.AdminRaiseLevel.newBuilder().setLevel(raise.level()));
            case AdminCommand.RaiseEpoch raise ->
                message.setAdminRaiseEpoch(V1.AdminRaiseEpoch.newBuilder().setEpoch(raise.epoch()));
            case AdminCommand.ChangeMembers change ->
                message.setAdminChangeMembers(V1.AdminChangeMembers.newBuilder()
                        .setAction(encode(change.action()))
                        .setMember(change.member())
                        .setOther(change.other()));
        }
    }

    private static void put(V1.Request.Builder message, ClusterCommand command) {
        switch (command) {
            case ClusterCommand.Epoch epoch ->
                message.setClusterEpoch(V1.ClusterEpoch.newBuilder()
                        .setTerm(epoch.term())
                        .setLongestTtl(epoch.longestTtlMillis())
                        .setFirstRevision(epoch.firstRevision()));
            case ClusterCommand.Rejoined rejoined ->
                message.setClusterRejoined(V1.ClusterRejoined.newBuilder()
                        .setVoter(rejoined.voter())
                        .setIncarnation(rejoined.incarnation())
                        .setTerm(rejoined.term()));
            case ClusterCommand.CompleteRecovery complete ->
                message.setClusterCompleteRecovery(
                        V1.ClusterCompleteRecovery.newBuilder().setEpoch(complete.epoch()));
            case ClusterCommand.SettleTtl settle ->
                message.setClusterSettleTtl(V1.ClusterSettleTtl.newBuilder().setRevision(settle.revision()));
            case ClusterCommand.ResolveWaits resolve -> {
                V1.ClusterResolveWaits.Builder waits = V1.ClusterResolveWaits.newBuilder()
                        .addAllOvertakers(resolve.overtakers())
                        .addAllStillWaiting(resolve.stillWaiting());
                for (ClusterCommand.ResolveWaits.Hold hold : resolve.stillHeld()) {
                    waits.addStillHeld(V1.ClusterResolveWaits.Hold.newBuilder()
                            .setSession(hold.lease().session())
                            .setSequence(hold.lease().sequence())
                            .setRequest(hold.request()));
                }
                for (ClusterCommand.ResolveWaits.Cycle cycle : resolve.deadlocks()) {
                    waits.addDeadlocks(V1.ClusterResolveWaits.Cycle.newBuilder()
                            .setSize(cycle.size())
                            .addAllRequests(cycle.requests()));
                }
                message.setClusterResolveWaits(waits);
            }
            case ClusterCommand.Identify identify ->
                message.setClusterIdentify(V1.ClusterIdentify.newBuilder().setId(identify.id()));
            case ClusterCommand.BeginAccess begin -> message.setClusterBeginAccess(AccessCodec.encode(begin));
        }
    }

    private static void put(V1.Request.Builder message, PoolCommand command) {
        switch (command) {
            case PoolCommand.Create create ->
                message.setCreatePool(V1.CreatePool.newBuilder()
                        .setNamespace(create.namespace())
                        .setPath(create.path().toString())
                        .setSize(create.size())
                        .setPrefix(create.prefix())
                        .setPurge(create.purge())
                        .setIfParentExists(create.ifParentExists())
                        .setTemporary(create.temporary())
                        .setLease(create.lease()));
            case PoolCommand.Resize resize ->
                message.setResizePool(V1.ResizePool.newBuilder()
                        .setNamespace(resize.namespace())
                        .setPath(resize.path().toString())
                        .setSize(resize.size())
                        .setLease(resize.lease()));
            case PoolCommand.Remove remove ->
                message.setRemovePool(V1.RemovePool.newBuilder()
                        .setNamespace(remove.namespace())
                        .setPath(remove.path().toString())
                        .setLease(remove.lease()));
        }
    }

    private static void put(V1.Request.Builder message, PruneCommand command) {
        switch (command) {
            case PruneCommand.SetPolicy set ->
                message.setSetPrunePolicy(V1.SetPrunePolicy.newBuilder()
                        .setNamespace(set.namespace())
                        .setPath(set.path().toString())
                        .setIdleAfter(set.idleAfterMillis())
                        .setRetainValues(set.retainValues())
                        .setLease(set.lease()));
            case PruneCommand.RemovePolicy remove ->
                message.setRemovePrunePolicy(V1.RemovePrunePolicy.newBuilder()
                        .setNamespace(remove.namespace())
                        .setPath(remove.path().toString())
                        .setLease(remove.lease()));
            case PruneCommand.Touch touch ->
                message.setTouch(V1.Touch.newBuilder()
                        .setNamespace(touch.namespace())
                        .setPath(touch.path().toString()));
        }
    }

    /**
     * The request in these bytes.
     *
     * @throws InvalidProtocolBufferException if the message is malformed
     * @throws UnsupportedException if this version does not know part of the request. Ignoring that part would make
     *     this node diverge from newer nodes
     * @throws IllegalArgumentException if the message breaks a rule of the model
     */
    public static Request decode(ByteString bytes) throws InvalidProtocolBufferException {
        return decode(WholeMessage.parse(V1.Request.parser(), bytes));
    }

    /**
     * Decodes a new request from a client. Applies the rules of {@link #decode(ByteString)}, and also checks for likely
     * client mistakes.
     *
     * @throws InvalidProtocolBufferException if the message is malformed
     * @throws IllegalArgumentException if the message breaks a rule of the model, or a field seems to be omitted by
     *     mistake
     */
    public static Request decodeNew(ByteString bytes) throws InvalidProtocolBufferException {
        FieldLimit.check(V1.Request.getDescriptor(), bytes);
        V1.Request message = WholeMessage.parse(V1.Request.parser(), bytes);
        NewRequestRules.check(message);
        return decode(message);
    }

    private static Request decode(V1.Request request) {
        V1.Request message = known(request);
        return new Request(
                message.getSession(),
                message.getSequence(),
                message.getMark(),
                message.getEndedList(),
                message.getOwner(),
                command(message),
                message.getAfter(),
                message.getDeferredAt());
    }

    private static Command command(V1.Request message) {
        return switch (message.getCommandCase()) {
            case OPEN_SESSION -> {
                V1.OpenSession open = known(message.getOpenSession());
                yield new SessionCommand.Open(
                        CommonCodec.decode(known(open.getSecret())), open.getTtl(), open.getName(), open.getUser());
            }
            case HEARTBEAT -> {
                known(message.getHeartbeat());
                yield new SessionCommand.Heartbeat();
            }
            case CLOSE_SESSION -> {
                known(message.getCloseSession());
                yield new SessionCommand.Close();
            }
            case RECLAIM_SESSION -> {
                V1.ReclaimSession reclaim = known(message.getReclaimSession());
                yield new SessionCommand.Reclaim(
                        CommonCodec.decode(known(reclaim.getSecret())),
                        reclaim.getSession(),
                        reclaim.getEpoch(),
                        reclaim.getTtl(),
                        reclaim.getName(),
                        reclaim.getMark(),
                        reclaim.getHeldList().stream()
                                .map(RequestCodec::known)
                                .map(RequestCodec::decode)
                                .toList(),
                        reclaim.getOutstandingList(),
                        reclaim.getMore(),
                        reclaim.getUser());
            }
            case CREATE_NAMESPACE ->
                new NamespaceCommand.Create(known(message.getCreateNamespace()).getNamespace());
            case CREATE_KEY_NAMESPACE ->
                new NamespaceCommand.CreateForKeys(
                        known(message.getCreateKeyNamespace()).getNamespace());
            case PUT_KEY -> ElementCodec.decode(message.getPutKey());
            case DROP_NAMESPACE ->
                new NamespaceCommand.Drop(known(message.getDropNamespace()).getNamespace());
            case REGISTER ->
                ElementCodec.decode(message.getRegister(), message.getRegister().getNamespace());
            case REGISTER_UNIQUE ->
                ElementCodec.decode(
                        message.getRegisterUnique(), message.getRegisterUnique().getNamespace());
            case PUT -> ElementCodec.decode(message.getPut(), message.getPut().getNamespace());
            case DELETE ->
                ElementCodec.decode(message.getDelete(), message.getDelete().getNamespace());
            case TRANSACT -> TransactionCodec.decode(message.getTransact());
            case ACQUIRE -> {
                V1.Acquire acquire = known(message.getAcquire());
                yield new LeaseCommand.Acquire(
                        acquire.getNamespace(),
                        targets(acquire.getTargetsList()),
                        acquire.getTtl(),
                        acquire.getWait(),
                        acquire.getLabel(),
                        acquire.getCached(),
                        acquire.getCopyOf(),
                        acquire.getAsyncRelease());
            }
            case RENEW -> {
                V1.Renew renew = known(message.getRenew());
                yield new LeaseCommand.Renew(renew.getLease(), renew.getTtl());
            }
            case ADOPT -> new LeaseCommand.Adopt(known(message.getAdopt()).getLease());
            case RELEASE -> new LeaseCommand.Release(known(message.getRelease()).getLease());
            case CANCEL -> new LeaseCommand.Cancel(known(message.getCancel()).getRequest());
            case CREATE_POOL -> {
                V1.CreatePool create = known(message.getCreatePool());
                yield new PoolCommand.Create(
                        create.getNamespace(),
                        AbsolutePath.parse(create.getPath()),
                        create.getSize(),
                        create.getPrefix(),
                        create.getPurge(),
                        create.getLease(),
                        create.getIfParentExists(),
                        create.getTemporary());
            }
            case RESIZE_POOL -> {
                V1.ResizePool resize = known(message.getResizePool());
                yield new PoolCommand.Resize(
                        resize.getNamespace(),
                        AbsolutePath.parse(resize.getPath()),
                        resize.getSize(),
                        resize.getLease());
            }
            case REMOVE_POOL -> {
                V1.RemovePool remove = known(message.getRemovePool());
                yield new PoolCommand.Remove(
                        remove.getNamespace(), AbsolutePath.parse(remove.getPath()), remove.getLease());
            }
            case SET_PRUNE_POLICY -> {
                V1.SetPrunePolicy set = known(message.getSetPrunePolicy());
                yield new PruneCommand.SetPolicy(
                        set.getNamespace(),
                        AbsolutePath.parse(set.getPath()),
                        set.getIdleAfter(),
                        set.getRetainValues(),
                        set.getLease());
            }
            case REMOVE_PRUNE_POLICY -> {
                V1.RemovePrunePolicy remove = known(message.getRemovePrunePolicy());
                yield new PruneCommand.RemovePolicy(
                        remove.getNamespace(), AbsolutePath.parse(remove.getPath()), remove.getLease());
            }
            case TOUCH -> {
                V1.Touch touch = known(message.getTouch());
                yield new PruneCommand.Touch(touch.getNamespace(), AbsolutePath.parse(touch.getPath()));
            }
            case ADMIN_REVOKE -> {
                V1.AdminRevoke revoke = known(message.getAdminRevoke());
                yield new AdminCommand.Revoke(
                        new LeaseId(revoke.getSession(), revoke.getSequence()), revoke.getOnlyWaiting());
            }
            case ADMIN_END_SESSION ->
                new AdminCommand.EndSession(known(message.getAdminEndSession()).getSession());
            case ADMIN_DROP_NAMESPACE ->
                new AdminCommand.DropNamespace(
                        known(message.getAdminDropNamespace()).getNamespace());
            case ADMIN_CHANGE_SETTINGS ->
                new AdminCommand.ChangeSettings(known(message.getAdminChangeSettings()).getSettingsList().stream()
                        .map(RequestCodec::known)
                        .map(setting -> new AdminCommand.Setting(setting.getName(), setting.getValue()))
                        .toList());
            case ADMIN_SWITCH_DEADLOCK_BREAK -> {
                V1.AdminSwitchDeadlockBreak change = known(message.getAdminSwitchDeadlockBreak());
                yield new AdminCommand.SwitchDeadlockBreak(change.getNamespace(), change.getOn());
            }
            case ADMIN_RAISE_LEVEL ->
                new AdminCommand.RaiseLevel(known(message.getAdminRaiseLevel()).getLevel());
            case ADMIN_RAISE_EPOCH ->
                new AdminCommand.RaiseEpoch(known(message.getAdminRaiseEpoch()).getEpoch());
            case ADMIN_CHANGE_MEMBERS -> {
                V1.AdminChangeMembers change = known(message.getAdminChangeMembers());
                yield new AdminCommand.ChangeMembers(decode(change.getAction()), change.getMember(), change.getOther());
            }
            case CLUSTER_EPOCH -> {
                V1.ClusterEpoch epoch = known(message.getClusterEpoch());
                yield new ClusterCommand.Epoch(epoch.getTerm(), epoch.getLongestTtl(), epoch.getFirstRevision());
            }
            case CLUSTER_REJOINED -> {
                V1.ClusterRejoined rejoined = known(message.getClusterRejoined());
                yield new ClusterCommand.Rejoined(rejoined.getVoter(), rejoined.getIncarnation(), rejoined.getTerm());
            }
            case CLUSTER_COMPLETE_RECOVERY ->
                new ClusterCommand.CompleteRecovery(
                        known(message.getClusterCompleteRecovery()).getEpoch());
            case CLUSTER_SETTLE_TTL ->
                new ClusterCommand.SettleTtl(
                        known(message.getClusterSettleTtl()).getRevision());
            case CLUSTER_RESOLVE_WAITS -> {
                V1.ClusterResolveWaits waits = known(message.getClusterResolveWaits());
                yield new ClusterCommand.ResolveWaits(
                        waits.getDeadlocksList().stream()
                                .map(cycle -> new ClusterCommand.ResolveWaits.Cycle(
                                        known(cycle).getSize(), cycle.getRequestsList()))
                                .toList(),
                        waits.getOvertakersList(),
                        waits.getStillWaitingList(),
                        waits.getStillHeldList().stream()
                                .map(hold -> new ClusterCommand.ResolveWaits.Hold(
                                        new LeaseId(known(hold).getSession(), hold.getSequence()), hold.getRequest()))
                                .toList());
            }
            case ADMIN_END_RECOVERY -> {
                known(message.getAdminEndRecovery());
                yield new AdminCommand.EndRecovery();
            }
            case CLUSTER_IDENTIFY ->
                new ClusterCommand.Identify(known(message.getClusterIdentify()).getId());
            case ADD_PERMISSION, REMOVE_PERMISSION, REMOVE_ROLE, GRANT_ROLE, REVOKE_ROLE, SET_PASSWORD, REMOVE_USER ->
                AccessCodec.decode(message);
            case CLUSTER_BEGIN_ACCESS -> AccessCodec.decode(known(message.getClusterBeginAccess()));
            case KEY_COMMAND -> KeyCodec.decode(message.getKeyCommand());
            case COMMAND_NOT_SET -> throw new IllegalArgumentException("the request has no command");
        };
    }

    private static V1.MemberAction encode(AdminCommand.MemberAction action) {
        return switch (action) {
            case ADD -> V1.MemberAction.MEMBER_ACTION_ADD;
            case ADD_LEARNER -> V1.MemberAction.MEMBER_ACTION_ADD_LEARNER;
            case PROMOTE -> V1.MemberAction.MEMBER_ACTION_PROMOTE;
            case REMOVE -> V1.MemberAction.MEMBER_ACTION_REMOVE;
            case REPLACE -> V1.MemberAction.MEMBER_ACTION_REPLACE;
            case TRANSFER -> V1.MemberAction.MEMBER_ACTION_TRANSFER;
        };
    }

    private static AdminCommand.MemberAction decode(V1.MemberAction action) {
        return switch (action) {
            case MEMBER_ACTION_ADD -> AdminCommand.MemberAction.ADD;
            case MEMBER_ACTION_ADD_LEARNER -> AdminCommand.MemberAction.ADD_LEARNER;
            case MEMBER_ACTION_PROMOTE -> AdminCommand.MemberAction.PROMOTE;
            case MEMBER_ACTION_REMOVE -> AdminCommand.MemberAction.REMOVE;
            case MEMBER_ACTION_REPLACE -> AdminCommand.MemberAction.REPLACE;
            case MEMBER_ACTION_TRANSFER -> AdminCommand.MemberAction.TRANSFER;
            case MEMBER_ACTION_NONE, UNRECOGNIZED ->
                throw new UnsupportedException("the member action is missing, or unknown to this version");
        };
    }

    private static List<Target> targets(List<V1.Target> messages) {
        if (messages.size() == 1) { // the common case
            return List.of(CommonCodec.decode(known(messages.get(0))));
        }
        return messages.stream()
                .map(RequestCodec::known)
                .map(CommonCodec::decode)
                .toList();
    }

    static <M extends Message> M known(M message) {
        return KnownFields.require(message, "the request");
    }
}
