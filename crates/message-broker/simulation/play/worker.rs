//! A consumer, which packs orders in the order of their offsets, and acknowledges each afterwards.

use std::collections::BTreeSet;

use stories::list;

use super::guarantees::Parcels;
use super::message::{ORDERS, Order, RETURNS, Request, Response};

#[derive(Default)]
pub(crate) struct Worker {
    /// The topic for which the worker believes that it has joined.
    pub(super) topic: Option<&'static str>,
    /// The orders that it has yet to pack. A nacked order stays here, because the nack may be lost.
    pub(super) held: BTreeSet<Order>,
    pub(super) packed: Vec<Order>,
    next_poll: u64,
    parcels: Parcels,
}

impl Worker {
    pub(super) fn new(parcels: Parcels) -> Self {
        Self {
            parcels,
            ..Self::default()
        }
    }

    pub(super) fn request(&self, words: &[&str]) -> Result<Request, String> {
        const IDLE: &str = "this worker holds no order; `poll` first";
        Ok(match *words {
            ["join", ORDERS] => Request::Join(ORDERS),
            ["join", RETURNS] => Request::Join(RETURNS),
            ["join", ..] => return Err("expected `join orders` or `join returns`".to_owned()),
            ["leave"] => Request::Leave,
            ["poll"] => Request::Poll(self.next_poll),
            ["pack"] => Request::Acknowledge(self.held.first().ok_or(IDLE)?.clone()),
            ["nack"] => Request::Nack(self.held.last().ok_or(IDLE)?.clone()),
            _ => {
                return Err("expected `join TOPIC`, `leave`, `poll`, `pack` or `nack`".to_owned());
            }
        })
    }

    /// Returns what the worker would do next if it were left to itself.
    pub(super) fn next_input(&self) -> &'static str {
        match self.topic {
            Some(ORDERS) if self.held.is_empty() => "poll",
            Some(ORDERS) => "pack",
            _ => "join orders",
        }
    }

    pub(super) fn pack(&mut self, order: &Order) {
        self.held.remove(order);
        self.packed.push(order.clone());
        self.parcels.borrow_mut().insert(order.clone());
    }

    pub(super) fn on_response(&mut self, request: Request, response: Response) {
        match (request, response) {
            (Request::Join(topic), Response::Accepted) => self.topic = Some(topic),
            (Request::Leave, Response::Accepted) => self.topic = None,
            (Request::Poll(number), response) if number == self.next_poll => {
                self.next_poll += 1;
                match response {
                    Response::Delivered(orders) => self.held.extend(orders),
                    _ => self.topic = None,
                }
            }
            _ => {}
        }
    }

    pub(super) fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("holds", list(&self.held)), ("packed", list(&self.packed))]
    }
}
