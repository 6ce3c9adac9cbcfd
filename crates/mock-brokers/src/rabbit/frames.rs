//! The frames of AMQP 0-9-1 that the broker sends.

use amq_protocol::frame::{AMQPContentHeader, AMQPFrame, WriteContext, gen_frame};
use amq_protocol::protocol::{AMQPClass, basic};

use super::message::Message;
use crate::server::{ClientId, Outbox};

pub(super) const FRAME_MAX: u32 = 131_072;
/// The size of a frame's header and end marker.
const FRAME_OVERHEAD: usize = 8;
const BASIC_CLASS: u16 = 60;

/// A channel of a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ChannelId {
    pub(super) client: ClientId,
    pub(super) number: u16,
}

impl ChannelId {
    pub(super) fn send(self, method: AMQPClass, out: &Outbox) {
        self.send_frame(&AMQPFrame::Method(self.number, method), out);
    }

    pub(super) fn send_content(self, method: basic::AMQPMethod, message: &Message, out: &Outbox) {
        self.send(AMQPClass::Basic(method), out);
        let header = AMQPContentHeader {
            class_id: BASIC_CLASS,
            body_size: message.body.len() as u64,
            properties: message.properties.clone(),
        };
        self.send_frame(&AMQPFrame::Header(self.number, header), out);
        for part in message.body.chunks(FRAME_MAX as usize - FRAME_OVERHEAD) {
            self.send_frame(&AMQPFrame::Body(self.number, part.to_vec()), out);
        }
    }

    pub(super) fn send_frame(self, frame: &AMQPFrame, out: &Outbox) {
        let written = gen_frame(frame)(WriteContext::from(Vec::new()));
        out.send(
            self.client,
            written.expect("a vector takes any frame").write,
        );
    }
}
