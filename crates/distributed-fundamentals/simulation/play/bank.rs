//! The bank: a `Receiver` in front of the customer's card.

use distributed_fundamentals::{Receiver, Request, Response};
use stories::list;

use super::message::Payment;

#[derive(Default)]
pub(crate) struct Bank {
    receiver: Receiver,
    pub(super) charges: Vec<(Payment, String)>,
}

impl Bank {
    pub(crate) fn handle(&mut self, payment: Payment, request: &Request) -> Response {
        self.receiver.handle(request, |euros| {
            self.charges
                .push((payment, euros.escape_ascii().to_string()));
            b"paid".to_vec()
        })
    }

    pub(crate) fn has_charged(&self, payment: Payment) -> bool {
        self.charges.iter().any(|(charged, _)| *charged == payment)
    }

    /// The amount of the latest charge, if it repeats an earlier one.
    pub(crate) fn double_charge(&self) -> Option<&str> {
        let (latest, earlier) = self.charges.split_last()?;
        earlier.contains(latest).then_some(&latest.1)
    }

    pub(crate) fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("charged", list(self.charges.iter().map(|(_, euros)| euros)))]
    }
}
