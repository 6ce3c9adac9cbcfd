//! The errors with which RabbitMQ closes a channel or a connection.

use crate::lacking::lacks;

/// The reply code for an error that closes the whole connection, and not just a channel.
pub(super) const NOT_ALLOWED: u16 = 530;

pub(super) type Outcome<T = ()> = Result<T, Refusal>;

pub(super) struct Refusal {
    pub(super) code: u16,
    pub(super) text: String,
}

impl Refusal {
    pub(super) fn access_refused(reason: &str) -> Self {
        Self::new(403, "ACCESS_REFUSED", reason)
    }

    pub(super) fn not_found(kind: &str, name: &str) -> Self {
        Self::new(
            404,
            "NOT_FOUND",
            &format!("no {kind} '{name}' in vhost '/'"),
        )
    }

    pub(super) fn locked(reason: &str) -> Self {
        Self::new(405, "RESOURCE_LOCKED", reason)
    }

    pub(super) fn precondition_failed(reason: &str) -> Self {
        Self::new(406, "PRECONDITION_FAILED", reason)
    }

    pub(super) fn not_allowed(reason: &str) -> Self {
        Self::new(NOT_ALLOWED, "NOT_ALLOWED", reason)
    }

    /// Refuses an unimplemented method. `method` is its name in lapin, such as `exchange_bind`.
    pub(super) fn lacking(method: &str) -> Self {
        Self::new(540, "NOT_IMPLEMENTED", &lacks(method))
    }

    fn new(code: u16, name: &str, reason: &str) -> Self {
        let mut text = format!("{name} - {reason}");
        // The text is sent as a short string, whose length must fit into one byte.
        while text.len() > usize::from(u8::MAX) {
            text.pop();
        }
        Self { code, text }
    }
}
