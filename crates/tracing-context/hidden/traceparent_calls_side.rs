// This file is compiled twice, with `api` as the reference and as the submission.

use testbed::{Side, View};

use super::{Call, HEADER_LEN};
use api::{SpanId, TraceContext, TraceFlags, TraceId};

const FLAGS_START: usize = HEADER_LEN - 2;

pub struct Contexts;

impl Side<Call> for Contexts {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Read(header) => read(header, view),
            Call::Write {
                trace_id,
                span_id,
                flags,
            } => {
                let context = TraceContext {
                    trace_id: TraceId(*trace_id),
                    span_id: SpanId(*span_id),
                    parent_span_id: Some(SpanId(7)),
                    flags: TraceFlags::from_bits(*flags),
                    trace_state: "rojo=1".to_string(),
                };
                let rule = "`to_traceparent` must write version 00, the trace id, the context's \
                    own span id and the flags, separated by dashes. (1.4)";
                view.equal("to_traceparent()", context.to_traceparent(), rule);
                observe_children(&context, view);
            }
            Call::Flags(bits) => observe_flags(*bits, view),
        }
    }
}

fn observe_flags(bits: u8, view: &mut View) {
    let flags = TraceFlags::from_bits(bits);
    view.equal(
        "(is_sampled(), is_random())",
        (flags.is_sampled(), flags.is_random()),
        "Bit 0x01 of the flags means that the trace is sampled, and bit 0x02 that its id is \
         random, whatever the other bits are. (1.4)",
    );

    // The handout does not say whether `with_sampled` also sets the random flag.
    view.equal(
        "bit 0x01 in bits() of with_sampled(true) and with_sampled(false)",
        [true, false].map(|sampled| TraceFlags::with_sampled(sampled).bits() & 0x01),
        "`with_sampled(true)` must set bit 0x01 of the flags, and `with_sampled(false)` must \
         leave that bit clear. (1.4)",
    );
}

fn trace_text(id: TraceId) -> String {
    format!("{:032x}", id.0)
}

fn span_text(id: SpanId) -> String {
    format!("{:016x}", id.0)
}

/// The rule that decides whether this header is accepted.
fn rule_for_reading(header: &str) -> &'static str {
    let fields: Vec<&str> = header.split('-').collect();
    let is_hex = |field: &&str| field.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_zero = |field: &&str| field.bytes().all(|byte| byte == b'0');
    let lengths = fields.iter().take(4).map(|field| field.len());
    if !lengths.eq([2, 32, 16, 2]) || !fields[..4].iter().all(is_hex) {
        return "A `traceparent` must be rejected unless it begins with four fields of exactly 2, \
            32, 16 and 2 hexadecimal digits, separated by dashes. (1.4)";
    }

    match (fields[0], fields.len()) {
        ("ff", _) => "A `traceparent` of version ff must be rejected. (1.4)",
        _ if fields[1..3].iter().any(is_zero) => {
            "A `traceparent` must be rejected if its trace id or its span id is all zeros. (1.4)"
        }
        ("00", 4) => {
            "In a valid `traceparent`, the second field is the trace id and the third \
            field is the span id. (1.4)"
        }
        ("00", _) => {
            "A `traceparent` of version 00 must be rejected if anything follows its \
            flags. (1.4)"
        }
        _ => {
            "A `traceparent` of a version later than 00 must be accepted. Read its first four \
            fields, and ignore any further ones. (1.4)"
        }
    }
}

fn read(header: &str, view: &mut View) {
    let context = TraceContext::from_traceparent(header);
    // The handout does not say whether a later version may end with a bare dash.
    if header.len() == HEADER_LEN + 1 && header.ends_with('-') && !header.starts_with("00") {
        return;
    }

    let read = context
        .as_ref()
        .map(|context| (trace_text(context.trace_id), span_text(context.span_id)));
    let name = "from_traceparent(), as (trace id, span id),";
    view.equal(name, read, rule_for_reading(header));

    let Some(context) = context else { return };
    let rule = "A `traceparent` header carries only the sender's own span id, so the context that \
        is read from it has no parent span id. (1.4)";
    view.equal(
        "parent_span_id",
        context.parent_span_id.map(span_text),
        rule,
    );
    let rule = "The trace is sampled exactly if bit 0x01 of the header's flags is set. (1.4)";
    view.equal("is_sampled()", context.flags.is_sampled(), rule);
    observe_forwarding(header, &context, view);
}

/// Writes a `context` that was read from `header`, and derives children from it.
fn observe_forwarding(header: &str, context: &TraceContext, view: &mut View) {
    // Unknown flags and those of later versions may be kept or cleared, so they are not compared.
    let has_known_flags = header.starts_with("00")
        && matches!(header.get(FLAGS_START..), Some("00" | "01" | "02" | "03"));
    let written = context.to_traceparent();
    let length = if has_known_flags {
        written.len()
    } else {
        written.len().min(FLAGS_START)
    };
    let rule = "A context that was read from a header must be written with the same ids and \
        flags, always as version 00. (1.4)";
    view.equal("to_traceparent()", written.get(..length), rule);
    if has_known_flags {
        observe_children(context, view);
    }
}

fn observe_children(context: &TraceContext, view: &mut View) {
    let children = [context.child(), context.child()];
    for child in &children {
        let fields = (
            trace_text(child.trace_id),
            child.parent_span_id.map(span_text),
            (child.flags.is_sampled(), child.flags.is_random()),
            child.trace_state.clone(),
        );
        let rule = "`child` must keep the trace id, flags and state, and use the original \
            context's span id as the parent span id. (1.4)";
        view.equal(
            "child(), as (trace id, parent, (sampled, random), state),",
            fields,
            rule,
        );
    }

    let mut ids = [&children[0], &children[1], context].map(|context| context.span_id.0);
    ids.sort_unstable();
    let are_new = ids[0] != ids[1] && ids[1] != ids[2];
    let rule = "Each call of `child` must generate a new span id. (1.4)";
    view.equal(
        "whether two children and their parent all have different span ids",
        are_new,
        rule,
    );
}
