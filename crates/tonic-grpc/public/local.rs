//! Tests that need no connection: ids, the encoding of a message, metadata, and code generation.

use prost::Message;

use crate::{
    CreateUserRequest, MetadataMap, Request, UserService, UserServiceServer, generate_code,
};

fn signup(name: &str) -> CreateUserRequest {
    CreateUserRequest {
        name: name.into(),
        email: "a@b".into(),
    }
}

/// Section 1.9. The shop still has Ada's id when the service restarts and Bob signs up.
#[test_kit::test]
async fn an_old_id_does_not_name_a_new_user() {
    let before = UserServiceServer::new();
    let ada = before.create_user(Request::new(signup("Ada"))).await;
    // A restart takes a moment, and a service may put the time of its start into its ids.
    std::thread::sleep(std::time::Duration::from_millis(5));
    let after = UserServiceServer::new();
    let bob = after.create_user(Request::new(signup("Bob"))).await;
    assert_ne!(
        ada.expect("Ada should be created").into_inner().user.id,
        bob.expect("Bob should be created").into_inner().user.id,
        "a restarted service should not hand out an id again"
    );
}

/// Section 1.3. These are the bytes that a server in any language expects.
#[test_kit::test]
fn only_field_numbers_travel() {
    assert_eq!(
        Request::new(signup("Ada")).get_ref().encode_to_vec(),
        b"\x0a\x03Ada\x12\x03a@b",
        "the name should be field 1 and the email field 2: leave `src/proto/` as it is"
    );
}

/// Section 1.5.
#[test_kit::test]
fn keys_of_metadata_have_no_case() {
    let mut metadata = MetadataMap::new();
    metadata.insert("Authorization", "Bearer token");
    assert_eq!(
        metadata
            .get("authorization")
            .expect("`get` should find the key in lower case: keys are case-insensitive"),
        "Bearer token",
        "the value should come back unchanged: only keys are case-insensitive"
    );
}

/// Section 1.10, hint 2.
#[test_kit::test]
fn an_error_in_a_proto_file_has_a_place() {
    let text = "syntax = \"proto3\";\nmessage Parcel {\n  Adress to = 1;\n}\n";
    let error = generate_code("parcel.proto", text)
        .expect_err("a file with an undefined type should be refused")
        .to_string();
    assert!(
        error.contains("parcel.proto:3:3"),
        "the error should name file, line and column of the undefined type, parcel.proto:3:3; got \
         {error:?}"
    );
}

/// Section 1.10, hint 1.
#[test_kit::test]
fn a_service_gets_both_of_its_stubs() {
    let text = "syntax = \"proto3\";
        message Parcel {}
        service Post { rpc Ship(Parcel) returns (Parcel); }";
    let code =
        generate_code("post.proto", text).expect("`generate_code` should accept this valid file");
    for name in ["Parcel", "PostClient", "PostServer"] {
        assert!(code.contains(name), "the code should define `{name}`");
    }
}
