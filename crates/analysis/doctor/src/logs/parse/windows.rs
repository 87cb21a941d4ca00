//! Rewrites the network errors of Windows in the words of Linux, which are those of the catalogue.

const TRANSLATIONS: [(&str, &str); 9] = [
    (
        "connectex: No connection could be made because the target machine actively refused it",
        "connect: connection refused",
    ),
    (
        "connectex: A connection attempt failed because the connected party did not properly respond after a period \
         of time, or established connection failed because connected host has failed to respond",
        "i/o timeout",
    ),
    ("connectex: A socket operation was attempted to an unreachable host", "connect: no route to host"),
    (
        "connectex: A socket operation was attempted to an unreachable network",
        "connect: network is unreachable",
    ),
    ("connectex: ", "connect: "),
    (
        "wsarecv: An existing connection was forcibly closed by the remote host",
        "read: connection reset by peer",
    ),
    (
        "wsasend: An existing connection was forcibly closed by the remote host",
        "write: connection reset by peer",
    ),
    (
        "bind: Only one usage of each socket address (protocol/network address/port) is normally permitted",
        "bind: address already in use",
    ),
    ("bind: The requested address is not valid in its context", "bind: cannot assign requested address"),
];

pub(super) fn translate_errors(line: String) -> String {
    if !["connectex: ", ": wsa", "bind: "].iter().any(|call| line.contains(call)) {
        return line;
    }
    TRANSLATIONS.iter().fold(line, |line, (windows, linux)| line.replace(windows, linux))
}
