package io.whatnot.compare;

/** Where the nodes of a system run. */
public interface Hosts {
    Hosts LOOPBACK = new Hosts() {
        @Override
        public String address(int node) {
            return "127.0.0.1";
        }

        @Override
        public ProcessBuilder on(int node, ProcessBuilder process) {
            return process;
        }
    };

    String address(int node);

    /** Makes a process start on the host of a node. */
    ProcessBuilder on(int node, ProcessBuilder process);
}
