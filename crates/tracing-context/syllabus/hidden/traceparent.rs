use testbed::check_eq;

use crate::TraceContext;

const HEADER: &str = "00-00000000000000000000000000000abc-0000000000000def-01";

#[test]
fn the_w3c_format_is_read() {
    for (flags, is_sampled) in [("-00", false), ("-01", true), ("-08", false), ("-09", true)] {
        let header = HEADER.replace("-01", flags);
        let read = TraceContext::from_traceparent(&header);
        check_eq(
            &format!("the ids and the sampled flag that from_traceparent reads in {header}"),
            read.map(|it| (it.trace_id.0, it.span_id.0, it.flags.is_sampled())),
            Some((0xabc, 0xdef, is_sampled)),
            "The ids are hexadecimal, and the lowest bit of the flags means sampled. (1.2)",
        );
    }
}

#[test]
fn a_malformed_header_is_rejected() {
    let bad_ids = ["000", "ab", "abcd", "xyz", "aé"];
    let bad_flags = ["", "-1", "-zz", "-0é", "-01-00"];
    let mut headers = vec![HEADER.to_owned(), String::new()];
    headers.extend(["ff-", "zz-", "0-"].map(|version| HEADER.replacen("00-", version, 1)));
    headers.extend(bad_ids.map(|digits| HEADER.replace("abc", digits)));
    headers.extend(bad_ids.map(|digits| HEADER.replace("def", digits)));
    headers.extend(bad_flags.map(|flags| HEADER.replace("-01", flags)));
    headers.push(HEADER.replacen("-0", "-+", 1));
    for header in headers {
        check_eq(
            &format!("whether from_traceparent accepts {header:?}"),
            TraceContext::from_traceparent(&header).is_some(),
            header == HEADER,
            "A header has 2, 32, 16 and 2 hex digits. No id is 0, and the version is not ff. (1.2)",
        );
    }
}
