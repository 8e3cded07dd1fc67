package io.whatnot.node.etcd.oracle;

import com.google.protobuf.Message;

/** What a server has sent for a request. */
sealed interface Answer {
    record Reply(Message message) implements Answer {
        @Override
        public String toString() {
            return Messages.print(message);
        }
    }

    /** gRPC's code and text. With JSON, the code is HTTP's status, and the text begins with gRPC's number. */
    record Refusal(String code, String text) implements Answer {
        @Override
        public String toString() {
            return code + " " + text;
        }
    }

    /** The server has not answered, or not in the form of the protocol. This is a difference, even if both do it. */
    record Broken(String how) implements Answer {}
}
