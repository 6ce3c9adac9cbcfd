//! Tests the generator, and that the exercises' generated modules are up to date.

use std::path::Path;

#[test]
fn the_modules_of_every_exercise_are_current() {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../crates");
    let mut compared = 0;
    for entry in std::fs::read_dir(crates).unwrap() {
        let exercise = entry.unwrap().path();
        let protos = exercise.join("proto");
        if !protos.is_dir() {
            continue;
        }
        for (path, expected) in protobuf::modules(&protos).unwrap() {
            let path = exercise.join("src").join(path);
            let found = std::fs::read_to_string(&path).unwrap_or_default();
            assert!(
                found == expected,
                "{} is not what its .proto files give; run `cargo xtask generate`",
                path.display()
            );
            compared += 1;
        }
    }
    assert!(compared > 0, "no exercise has .proto files");
}

#[test]
fn a_package_becomes_a_module_with_client_and_server() {
    let folder = tempfile::tempdir().unwrap();
    let text = "syntax = \"proto3\"; package users.v1; message User { string name = 1; }\n\
        service Users { rpc Get(User) returns (User); }";
    std::fs::write(folder.path().join("users.proto"), text).unwrap();
    let modules = protobuf::modules(folder.path()).unwrap();
    let files: Vec<&str> = modules.keys().map(String::as_str).collect();
    assert_eq!(
        files,
        ["proto.rs", "proto/descriptors.rs", "proto/users_v1.rs"]
    );
    for item in [
        "pub struct User ",
        "pub mod users_client",
        "pub mod users_server",
    ] {
        assert!(modules["proto/users_v1.rs"].contains(item), "no `{item}`");
    }
}

#[test]
fn an_error_includes_its_line_and_column() {
    let folder = tempfile::tempdir().unwrap();
    let text = "syntax = \"proto3\";\nmessage User { strin name = 1; }";
    std::fs::write(folder.path().join("users.proto"), text).unwrap();
    let error = protobuf::modules(folder.path()).unwrap_err().to_string();
    for part in ["users.proto", "2:16", "strin"] {
        assert!(error.contains(part), "expected `{part}` in: {error}");
    }
}
