use testbed::check_eq;

use crate::TraceContext;

const HEADER: &str = "00-00000000000000000000000000000abc-0000000000000def-01";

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
