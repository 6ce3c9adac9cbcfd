// This file is compiled twice, with `api` as the reference and as the submission.

use testbed::{Side, View};

use super::Call;
use api::{SpanId, TraceId};

const TO_HEX: &str = "`to_hex` must write all the digits of an id, including leading zeros: 32 \
    for a trace id and 16 for a span id. (1.3)";
const FROM_HEX: &str = "`from_hex` must accept exactly 32 hexadecimal digits for a trace id and \
    16 for a span id, and must reject an id that is all zeros. (1.3)";

pub struct Ids;

impl Side<Call> for Ids {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::WriteTrace(id) => view.equal("to_hex()", TraceId(*id).to_hex(), TO_HEX),
            Call::WriteSpan(id) => view.equal("to_hex()", SpanId(*id).to_hex(), TO_HEX),
            Call::ReadTrace(text) => {
                let id = TraceId::from_hex(text).map(|id| id.0);
                view.equal("TraceId::from_hex()", id, FROM_HEX);
            }
            Call::ReadSpan(text) => {
                let id = SpanId::from_hex(text).map(|id| id.0);
                view.equal("SpanId::from_hex()", id, FROM_HEX);
            }
        }
    }
}
