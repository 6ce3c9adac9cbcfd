//! From `.proto` files to Rust code, for build scripts.

use std::io::{Error, ErrorKind};

use prost_build::{Config, Module};
use protox::Compiler;
use protox::file::{ChainFileResolver, File, FileResolver, GoogleFileResolver};

/// One file that is in memory.
struct Text {
    name: String,
    text: String,
}

impl FileResolver for Text {
    fn open_file(&self, name: &str) -> Result<File, protox::Error> {
        if name == self.name {
            File::from_source(name, &self.text)
        } else {
            Err(protox::Error::file_not_found(name))
        }
    }
}

/// Generates the Rust code for the `text` of a `.proto` file: its messages, and a client and a
/// server for each service.
///
/// # Errors
///
/// `InvalidData` for a text that is not valid, with file, line, column and reason:
/// `users.proto:4:3: name 'Usr' is not defined`.
pub fn generate_code(name: &str, text: &str) -> Result<String, Error> {
    let mut files = ChainFileResolver::new();
    files.add(Text {
        name: name.to_owned(),
        text: text.to_owned(),
    });
    files.add(GoogleFileResolver::new());
    let mut compiler = Compiler::with_file_resolver(files);
    // prost-build panics on a type that comes from a file that it does not get.
    compiler.include_imports(true);
    compiler.open_file(name).map_err(invalid)?;

    let services = tonic_prost_build::configure().service_generator();
    let requests = compiler.file_descriptor_set().file.into_iter();
    let requests = requests.map(|file| (Module::from_protobuf_package_name(file.package()), file));
    let modules = Config::new()
        .service_generator(services)
        .generate(requests.collect())?;
    Ok(modules.into_values().collect())
}

/// Compiles the `.proto` file at `path`, and writes the code into the folder `OUT_DIR` of a build
/// script.
///
/// # Errors
///
/// As [`generate_code`], or if a file cannot be read or written.
// given
pub fn compile_protos(path: &str) -> Result<(), Error> {
    let (folder, _) = path.rsplit_once('/').unwrap_or((".", path));
    let files = protox::compile([path], [folder]).map_err(invalid)?;
    tonic_prost_build::compile_fds(files)
}

/// Converts an error of `protox`, which gives the location only in its `Debug` output. If the text
/// ends too early there is no location, so this adds the file's name.
// given
fn invalid(error: protox::Error) -> Error {
    let text = format!("{error:?}");
    let text = match error.file() {
        Some(file) if !text.starts_with(file) => format!("{file}: {text}"),
        _ => text,
    };
    Error::new(ErrorKind::InvalidData, text)
}
