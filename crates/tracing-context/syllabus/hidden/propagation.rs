use testbed::{check, check_eq};

use super::public::Headers;
use crate::{Carrier, Propagator, TraceContext, TraceFlags, W3CTraceContextPropagator as W3c};

#[test]
fn the_flag_and_the_state_travel_with_a_context() {
    for is_sampled in [true, false] {
        let mut sent = TraceContext::new_root();
        sent.flags = TraceFlags::with_sampled(is_sampled);
        sent.trace_state = "a=1,b=2".to_owned();
        let mut headers = Headers::default();
        let found = W3c.extract(&headers);
        let action = "extract from a carrier without headers";
        check(found.is_none(), action, &found, "None (1.3)");

        W3c.inject(&sent, &mut headers);
        let action = "the header tracestate, after injecting a context with a state";
        let rule = "`inject` sets `tracestate` if the context has a state. (1.3)";
        check_eq(action, headers.get("tracestate"), Some("a=1,b=2"), rule);
        let received = W3c.extract(&headers);
        check_eq(
            &format!("the sampled flag and the state that extract finds in {headers:?}"),
            received.map(|it| (it.flags.is_sampled(), it.trace_state)),
            Some((is_sampled, sent.trace_state)),
            "The next service extracts the flag and the state that were injected. (1.3)",
        );
    }
}
