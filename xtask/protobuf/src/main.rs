//! `protobuf FOLDER...` regenerates the modules of each exercise folder from its `proto/`.

use std::path::Path;
use std::process::ExitCode;

use protobuf::GenerateError;

fn main() -> ExitCode {
    for exercise in std::env::args_os().skip(1) {
        if let Err(error) = write(Path::new(&exercise)) {
            eprintln!("error: {error}");
            return ExitCode::from(2);
        }
    }
    ExitCode::SUCCESS
}

fn write(exercise: &Path) -> Result<(), GenerateError> {
    let source = exercise.join("src");
    let texts = protobuf::modules(&exercise.join("proto"))?;
    fs_err::create_dir_all(source.join("proto"))?;
    for (path, text) in texts {
        fs_err::write(source.join(path), text)?;
    }
    Ok(())
}
