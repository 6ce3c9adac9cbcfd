// Included once for each side of the comparison, which is `api` there.

use testbed::{Side, View};

use super::Call;
use api::{SpanId, TraceId};

pub struct Ids;

impl Side<Call> for Ids {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let written = "`to_hex` must write all the digits of an id, including leading zeros: 32 for a trace id and 16 for a span id. (1.3)";
        let read = "`from_hex` must accept exactly 32 hexadecimal digits for a trace id and 16 for a span id, \
                    and must reject an id that is all zeros. (1.3)";
        match call {
            Call::WriteTrace(id) => view.equal("to_hex()", TraceId(*id).to_hex(), written),
            Call::WriteSpan(id) => view.equal("to_hex()", SpanId(*id).to_hex(), written),
            Call::ReadTrace(text) => {
                let id = TraceId::from_hex(text).map(|id| id.0);
                view.equal("TraceId::from_hex()", id, read);
            }
            Call::ReadSpan(text) => {
                let id = SpanId::from_hex(text).map(|id| id.0);
                view.equal("SpanId::from_hex()", id, read);
            }
        }
    }
}
