//! The producer, which publishes orders and may retry the latest one.

use stories::list;

use super::message::Request;

#[derive(Default)]
pub(crate) struct Shop {
    pub(super) latest_order: Option<String>,
}

impl Shop {
    pub(super) fn request(&self, words: &[&str]) -> Result<Request, String> {
        match (words, &self.latest_order) {
            (&["publish", id], _) => Ok(Request::Publish(id.to_owned())),
            (["retry"], Some(id)) => Ok(Request::Publish(id.clone())),
            (["retry"], None) => Err("the shop has no order yet; `publish` one first".to_owned()),
            _ => Err("expected `publish ORDER` or `retry`".to_owned()),
        }
    }

    pub(super) fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("sent", list(&self.latest_order))]
    }
}
