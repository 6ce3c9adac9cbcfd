//! The bank: a `Receiver` in front of the customer's card.

use distributed_fundamentals::{Receiver, Request, Response};
use stories::list;

use super::message::Payment;

#[derive(PartialEq)]
pub(super) struct Charge {
    pub(super) payment: Payment,
    pub(super) euros: String,
}

#[derive(Default)]
pub(crate) struct Bank {
    receiver: Receiver,
    pub(super) charges: Vec<Charge>,
}

impl Bank {
    pub(crate) fn handle(&mut self, payment: Payment, request: &Request) -> Response {
        self.receiver.handle(request, |euros| {
            let euros = euros.escape_ascii().to_string();
            self.charges.push(Charge { payment, euros });
            b"paid".to_vec()
        })
    }

    pub(crate) fn has_charged(&self, payment: Payment) -> bool {
        self.charges.iter().any(|charge| charge.payment == payment)
    }

    /// The amount of the latest charge, if it repeats an earlier one.
    pub(crate) fn double_charge(&self) -> Option<&str> {
        let (latest, earlier) = self.charges.split_last()?;
        earlier.contains(latest).then_some(&latest.euros)
    }

    pub(crate) fn facts(&self) -> Vec<(&'static str, String)> {
        let amounts = self.charges.iter().map(|charge| &charge.euros);
        vec![("charged", list(amounts))]
    }
}
