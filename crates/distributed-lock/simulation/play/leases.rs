//! The leases that the service has granted, as bars on a time axis.

use std::time::Duration;

use stories::picture::{Item, Lane, Mark, Span, Viewpoint};
use testbed::NodeId;

use super::message::{Grant, Message};

/// A lease, or without a grant the moment at which a client was turned away.
struct Period {
    client: NodeId,
    grant: Option<Grant>,
    from: Duration,
    to: Duration,
    is_wrong: bool,
}

/// The leases as the service has promised them.
#[derive(Default)]
pub(super) struct Leases(Vec<Period>);

impl Leases {
    /// `is_wrong` if the response breaks a guarantee.
    pub(super) fn note(
        &mut self,
        now: Duration,
        client: NodeId,
        request: &Message,
        response: &Message,
        is_wrong: bool,
    ) {
        let (grant, to) = match (request, response) {
            (_, Message::Granted(grant, end) | Message::Renewed(grant, Some(end))) => {
                (Some(*grant), *end)
            }
            (Message::Release(grant), _) => (Some(*grant), now),
            (_, Message::Busy) => (None, now),
            _ => return,
        };
        let mut periods = self.0.iter_mut();
        match periods.rfind(|it| grant.is_some() && it.grant == grant && it.to > now) {
            Some(running) => running.to = to,
            None if matches!(request, Message::Release(_)) => {}
            None => self.0.push(Period {
                client,
                grant,
                from: now,
                to,
                is_wrong,
            }),
        }
    }

    pub(super) fn lane(&self, client: NodeId, at: Viewpoint<'_>) -> Lane {
        let periods = self.0.iter().filter(|it| it.client == client);
        let spans = periods.map(|period| {
            let item = match period.grant {
                Some(grant) => token(grant).mark_if(period.to > at.now, Mark::Locked),
                None => Item::new("refused").mark(Mark::Refused),
            };
            let item = item.mark_if(period.is_wrong, Mark::Wrong);
            Span::new(millis(period.from), millis(period.to), item)
        });
        Lane::new(&at.names[client as usize - 1], spans)
    }
}

pub(super) fn millis(time: Duration) -> i64 {
    i64::try_from(time.as_millis()).unwrap_or(i64::MAX)
}

pub(super) fn token(grant: Grant) -> Item {
    Item::new(format!("token {}", grant.token)).colour(grant.number as u64)
}
