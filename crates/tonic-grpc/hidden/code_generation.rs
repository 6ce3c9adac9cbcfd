//! Criterion "code generation": from the text of a `.proto` file to Rust code.

use super::check;
use crate::generate_code;

const PARCELS: &str = r#"syntax = "proto3";
package parcels.v1;

import "google/protobuf/timestamp.proto";

service Tracking {
  rpc FindParcel(FindParcelRequest) returns (Parcel);
}

message FindParcelRequest { string number = 1; }

message Parcel {
  string number = 1;
  google.protobuf.Timestamp delivered = 4;
}
"#;

#[test]
fn a_text_becomes_messages_a_client_and_a_server() {
    the_code_has_all_parts_of_a_service();
    the_code_has_all_services_whatever_the_package();
}

fn the_code_has_all_parts_of_a_service() {
    let code = generate_code("parcels.proto", PARCELS);
    let code = code.unwrap_or_else(|error| {
        panic!("`generate_code` with a valid text: got the error {error}, expected code (1.10)")
    });

    // Formatting is left open.
    let flat: String = code.split_whitespace().collect();
    for (part, expected) in [
        ("the message", "pub struct FindParcelRequest"),
        ("the field", "pub delivered:"),
        ("the field number", r#"tag = "4""#),
        ("the client", "pub struct TrackingClient"),
        ("the server", "pub struct TrackingServer"),
        ("the trait for the service", "pub trait Tracking"),
        ("the path of the method", "/parcels.v1.Tracking/FindParcel"),
    ] {
        assert!(
            flat.contains(&expected.replace(' ', "")),
            "`generate_code` for a text with the service `Tracking`: the code lacks {part}, \
             `{expected}`; expected the messages, and a client and a server for each \
             service (1.10)"
        );
    }
}

/// The imports add the package `google`, and these packages sort before it, unlike `parcels`. The
/// file's name stays the same, which catches code that caches by name.
fn the_code_has_all_services_whatever_the_package() {
    for package in ["package acme.ParcelPost;", ""] {
        let more = "import \"google/protobuf/api.proto\"; service Second { rpc Send(Parcel) \
            returns (google.protobuf.Api); }";
        let text = PARCELS.replace("package parcels.v1;", package) + more;
        let found = generate_code("parcels.proto", &text).map(|code| {
            ["TrackingClient", "SecondClient", "SecondServer"].map(|name| code.contains(name))
        });
        check(
            matches!(found, Ok([true, true, true])),
            &format!(
                "whether the code for two services, two imports and {package:?} has both clients \
                 and the second server"
            ),
            &found,
            "all of them (1.10)",
        );
    }
}

/// A replacement that makes `PARCELS` invalid, and what the error must mention.
struct Typo {
    right: &'static str,
    wrong: &'static str,
    /// The line and the column.
    place: &'static str,
    reason: &'static str,
}

#[test]
fn an_error_names_place_and_reason() {
    let cases = [
        Typo {
            right: "message FindParcelRequest",
            wrong: "mesage FindParcelRequest",
            place: "10:1",
            reason: "mesage",
        },
        Typo {
            right: "returns (Parcel)",
            wrong: "returns (Parcl)",
            place: "7:46",
            reason: "Parcl",
        },
        Typo {
            right: "delivered = 4",
            wrong: "delivered = 1",
            place: "14:41",
            reason: "1",
        },
        Typo {
            right: "google/protobuf/timestamp.proto",
            wrong: "dates.proto",
            place: "4:1",
            reason: "dates.proto",
        },
    ];
    for Typo {
        right,
        wrong,
        place,
        reason,
    } in cases
    {
        let result = generate_code("parcels.proto", &PARCELS.replace(right, wrong));
        let error = result
            .as_ref()
            .map_or_else(ToString::to_string, |_| String::new());
        let place = format!("parcels.proto:{place}");
        let named = error
            .split_once(&place)
            .is_some_and(|(_, rest)| rest.contains(reason));
        check(
            named,
            &format!("`generate_code` for a text with `{wrong}` instead of `{right}`"),
            &result,
            &format!(
                "an error with the place, `{place}`, and the reason, which mentions \
                 `{reason}` (1.10)"
            ),
        );
    }
}

#[test]
fn an_error_at_the_end_names_the_file() {
    let (cut, _) = PARCELS.rsplit_once('}').expect("a message");
    let result = generate_code("parcels.proto", cut);
    let error = result
        .as_ref()
        .map_or_else(ToString::to_string, |_| String::new());
    check(
        error.contains("parcels.proto") && error.contains("end of file"),
        "`generate_code` for a text without its last `}`",
        &result,
        "an error that names the file `parcels.proto`, and `end of file` as the reason (1.10)",
    );
}
