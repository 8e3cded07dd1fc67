package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.whatnot.node.raft.v1.ElasticMessages;
import io.whatnot.node.raft.v1.RaftMessages;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Messages between nodes: JRaft's own, and ours. */
public final class RaftMessageCodec {
    private static final Map<String, Parser<? extends Message>> PARSERS = Stream.<Message>of(
                    RpcRequests.AppendEntriesRequest.getDefaultInstance(),
                    RpcRequests.AppendEntriesResponse.getDefaultInstance(),
                    RpcRequests.RequestVoteRequest.getDefaultInstance(),
                    RpcRequests.RequestVoteResponse.getDefaultInstance(),
                    RpcRequests.ReadIndexRequest.getDefaultInstance(),
                    RpcRequests.ReadIndexResponse.getDefaultInstance(),
                    RpcRequests.InstallSnapshotRequest.getDefaultInstance(),
                    RpcRequests.InstallSnapshotResponse.getDefaultInstance(),
                    RpcRequests.GetFileRequest.getDefaultInstance(),
                    RpcRequests.GetFileResponse.getDefaultInstance(),
                    RpcRequests.TimeoutNowRequest.getDefaultInstance(),
                    RpcRequests.TimeoutNowResponse.getDefaultInstance(),
                    RpcRequests.PingRequest.getDefaultInstance(),
                    RpcRequests.ErrorResponse.getDefaultInstance(),
                    RaftMessages.RejoinRequest.getDefaultInstance(),
                    RaftMessages.RejoinResponse.getDefaultInstance(),
                    RaftMessages.FoundingRequest.getDefaultInstance(),
                    RaftMessages.FoundingResponse.getDefaultInstance(),
                    RaftMessages.GossipRequest.getDefaultInstance(),
                    RaftMessages.GossipResponse.getDefaultInstance(),
                    RaftMessages.DigestNotice.getDefaultInstance(),
                    RaftMessages.DigestReceipt.getDefaultInstance(),
                    RaftMessages.LevelRequest.getDefaultInstance(),
                    RaftMessages.LevelResponse.getDefaultInstance(),
                    RaftMessages.WhoRequest.getDefaultInstance(),
                    RaftMessages.WhoResponse.getDefaultInstance(),
                    RaftMessages.ForceRequest.getDefaultInstance(),
                    RaftMessages.ForceResponse.getDefaultInstance(),
                    ElasticMessages.InstanceRequest.getDefaultInstance(),
                    ElasticMessages.InstanceResponse.getDefaultInstance())
            .collect(Collectors.toMap(RaftMessageCodec::type, Message::getParserForType));

    private RaftMessageCodec() {}

    private static String type(Message message) {
        return message.getDescriptorForType().getFullName();
    }

    public static RaftMessages.Message encode(long id, boolean response, Message message) {
        return RaftMessages.Message.newBuilder()
                .setId(id)
                .setResponse(response)
                .setType(type(message))
                .setBody(message.toByteString())
                .build();
    }

    /**
     * Decodes the message in an envelope.
     *
     * @throws InvalidProtocolBufferException if the message is malformed or its type is unknown
     */
    public static Message decode(RaftMessages.Message envelope) throws InvalidProtocolBufferException {
        Parser<? extends Message> parser = PARSERS.get(envelope.getType());
        if (parser == null) {
            throw new InvalidProtocolBufferException("unknown message type " + envelope.getType());
        }
        return parser.parseFrom(envelope.getBody());
    }
}
