//! Says what a step means for the orders.

use stories::{Step, and_list, capitalised};

use super::message::{Message, Request, Response};
use super::node::Node;

pub(super) fn of(step: &mut Step<'_, Node>) {
    for &(to, message) in step.sent {
        match message {
            Message::Request(Request::Acknowledge(order)) => {
                step.announce(format!("packs order {order}"))
            }
            Message::Request(Request::Nack(order)) => step.announce(format!("nacks order {order}")),
            Message::Request(_) => {}
            Message::Response(request, response) => {
                step.announce(describe_response(&step.title(to), request, response))
            }
        }
    }
    for owner in step.added("owner") {
        step.announce(format!("gives the partition to {}", capitalised(owner)));
    }
    if let Some(offset) = step.changed("committed") {
        step.announce(format!("moves the committed offset to {offset}"));
    }
    for order in step.added("holds") {
        step.say(format!("receives order {order}"));
    }
}

fn describe_response(caller: &str, request: &Request, response: &Response) -> String {
    let call = match request {
        Request::Publish(id) => format!("order {id}"),
        Request::Join(_) => "request to join".to_owned(),
        Request::Leave => "request to leave".to_owned(),
        Request::Poll(_) => "poll".to_owned(),
        Request::Acknowledge(order) => format!("acknowledgement of {order}"),
        Request::Nack(order) => format!("nack of {order}"),
    };
    match response {
        Response::Stored(order) => format!("confirms order {order} at offset {}", order.offset),
        Response::Delivered(orders) if orders.is_empty() => format!("finds no orders for {caller}"),
        Response::Delivered(orders) => format!("delivers {} to {caller}", and_list(orders)),
        Response::Accepted => format!("accepts {caller}'s {call}"),
        Response::Refused => format!("refuses {caller}'s {call}"),
    }
}
