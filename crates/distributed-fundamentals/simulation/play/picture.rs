//! What the shop has sent and believes, beside what the bank has really charged.

use distributed_fundamentals::CallError;
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::Node;
use super::bank::Bank;
use super::message::{Message, Payment, short_key};
use super::shop::{Order, Shop};

/// An item in the colour of its payment.
fn payment_item(payment: Payment, text: String) -> Item {
    Item::new(text).colour(match payment {
        Payment::ByHand { key } => key,
        Payment::Order(number) => number as u64 + 1,
    })
}

fn order(order: &Order) -> Item {
    let (word, mark) = match order.outcome {
        None => ("waiting", Mark::Tentative),
        Some(Ok(())) => ("paid", Mark::Good),
        Some(Err(CallError::NotDone)) => ("not done", Mark::Refused),
        Some(Err(_)) => ("unknown", Mark::Tentative),
    };
    payment_item(order.payment, format!("€{} {word}", order.euros)).mark(mark)
}

fn shop(shop: &Shop) -> Picture {
    let mut requests = Vec::new();
    let mut previous = None;
    for message in &shop.sent {
        if let Message::Charge { payment, request } = message {
            let is_retry = previous == Some(payment);
            previous = Some(payment);
            let verb = if is_retry { "retry" } else { "pay" };
            let text = format!("{verb} €{}", request.body.escape_ascii());
            requests
                .push(payment_item(*payment, text).note(format!("key {}", short_key(request.key))));
        }
    }
    Picture::new(Shape::Client, "caller")
        .timer("try")
        .holds(shop.orders.last().map(order))
        .with(Part::items("Requests sent", requests))
        .with(Part::items(
            "What the customer is told",
            shop.orders.iter().map(order),
        ))
}

fn bank(bank: &Bank) -> Picture {
    let charges = bank.charges.iter().enumerate().map(|(index, charge)| {
        let item = payment_item(charge.payment, format!("−€{}", charge.euros));
        if bank.charges[..index].contains(charge) {
            return item.mark(Mark::Wrong).note("again");
        }
        item
    });
    Picture::new(Shape::Store, "receiver").with(Part::items("Charged to the card", charges))
}

pub(super) fn of(node: &Node) -> Picture {
    match node {
        Node::Shop(it) => shop(it),
        Node::Bank(it) => bank(it),
    }
}
