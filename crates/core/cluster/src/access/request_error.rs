//! Classifies the message with which a client, a proxy or Kubernetes reports a failed request.

/// What kubectl prints in place of a pod's own 404. Any other 404 may come from a proxy, or be for another path.
pub const KUBECTL_NO_SUCH_PATH: &str = "the server could not find the requested resource";

/// The start of kubectl's error for a timeout. kubectl had just listed the pod, so the timeout is attributed
/// to the pod and not to the API server.
pub const KUBECTL_TIMEOUT_PREFIX: &str = "Unable to connect to the server: ";

/// How a request to a process failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestError {
    /// The machine is up, but nothing listens on the port.
    Refused,
    /// Nothing came back: the process is hung, or its machine or the network is down.
    TimedOut,
    /// The message doesn't say whether the connection was refused or timed out. Browsers hide the difference.
    Unknown,
    /// The process is running, but doesn't serve the path.
    NoSuchPath,
    /// Another 4xx status, which comes from something that is running.
    Rejected,
}

impl RequestError {
    /// `message` starts with the HTTP status, if there was one.
    pub fn classify(message: &str) -> Self {
        let status = message.split(' ').next().and_then(|word| word.parse::<u16>().ok());
        let lowercase = message.to_lowercase();
        let mentions = |words: &[&str]| words.iter().any(|word| lowercase.contains(word));
        match status {
            _ if message.ends_with(KUBECTL_NO_SUCH_PATH) => Self::NoSuchPath,
            Some(400..500) => Self::Rejected,
            _ if message.starts_with(KUBECTL_TIMEOUT_PREFIX) => Self::TimedOut,
            _ if mentions(&["refused"]) => Self::Refused,
            _ if mentions(&["504", "timeout", "timed out", "deadline"]) => Self::TimedOut,
            _ => Self::Unknown,
        }
    }

    pub const fn may_be_down(self) -> bool {
        !matches!(self, Self::NoSuchPath | Self::Rejected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_messages_of_clients_and_proxies_are_classified() {
        for (message, error) in [
            ("dial tcp 10.0.0.2:3100: connect: connection refused", RequestError::Refused),
            ("504 Gateway Timeout", RequestError::TimedOut),
            ("Unable to connect to the server: net/http: request canceled", RequestError::TimedOut),
            ("502 Bad Gateway", RequestError::Unknown),
            ("", RequestError::Unknown),
            (KUBECTL_NO_SUCH_PATH, RequestError::NoSuchPath),
            ("404 Not Found", RequestError::Rejected),
            ("408 Request Timeout", RequestError::Rejected),
        ] {
            assert_eq!(RequestError::classify(message), error, "{message}");
        }
    }
}
