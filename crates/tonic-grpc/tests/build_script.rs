//! `compile_protos` as a build script calls it: in a process of its own, whose `OUT_DIR` gets the
//! code.

use std::process::Command;

const PROTO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/proto/users.proto");

/// Set for the process that stands for the build script.
const IS_BUILD_SCRIPT: &str = "TONIC_GRPC_IS_BUILD_SCRIPT";

#[test]
fn the_code_is_in_out_dir() {
    if std::env::var_os(IS_BUILD_SCRIPT).is_some() {
        return tonic_grpc::compile_protos(PROTO).unwrap();
    }

    let folder = env!("CARGO_TARGET_TMPDIR");
    let file = format!("{folder}/users.rs");
    // Empty the file, so that the code from an earlier run cannot pass the test.
    std::fs::write(&file, "").unwrap();
    let output = Command::new(std::env::current_exe().unwrap())
        .arg("the_code_is_in_out_dir")
        .envs([("OUT_DIR", folder), (IS_BUILD_SCRIPT, "1")])
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");

    let code = std::fs::read_to_string(file).unwrap();
    assert!(
        code.contains("pub struct UsersClient<T>") && code.contains("pub struct UsersServer<T>")
    );
}

#[test]
fn an_error_names_the_file() {
    let error = tonic_grpc::compile_protos("proto/missing.proto").unwrap_err();
    assert!(error.to_string().contains("proto/missing.proto"), "{error}");
}
