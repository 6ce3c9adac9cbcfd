//! Packs submissions in the many ways that students do.

use jiff::civil::DateTime;

use crate::Platform;
use crate::archive::{gz, tar, zip};
use crate::form::{FORMS, Form};
use crate::leftovers::{LEFTOVERS, add_leftover};
use crate::random::Random;
use crate::submission::{RawFiles, Submission, Wrapping};

/// The contents of the `._` file that macOS adds to an archive for each file.
const APPLE_DOUBLE: &[u8] =
    b"\x00\x05\x16\x07\x00\x02\x00\x00Mac OS X        \x00\x02\x00\x00\x00\x09\
                              \x00\x00\x00\x32\x00\x00\x00\x00com.apple.quarantine\xff\xfe";
/// Archive names that do not mention the exercise.
const ARCHIVES: &[&str] = &[
    "hand-in",
    "Archive",
    "final_FINAL",
    "abgabe",
    "new folder (2)",
];

/// A student's upload.
pub(crate) struct Upload {
    /// A description of the packing.
    pub(crate) form: String,
    /// Files by their names, on some platforms in folders.
    pub(crate) uploads: RawFiles,
}

/// The context for packing one student's submission.
pub(crate) struct Packer<'a> {
    pub(crate) platform: Platform,
    pub(crate) time: DateTime,
    pub(crate) random: &'a mut Random,
}

impl Packer<'_> {
    /// Packs `submission` in a random form that its wrapping allows.
    pub(crate) fn pack(&mut self, mut submission: Submission) -> Upload {
        let package = submission.package.clone();
        match std::mem::replace(&mut submission.wrapping, Wrapping::Any) {
            Wrapping::CutOff => {
                let mut bytes = self.zip(&in_folder(&package, submission.whole()));
                bytes.truncate(bytes.len() * 2 / 3);
                upload(Form::Zip.description(), format!("{package}.zip"), bytes)
            }
            Wrapping::Beside(earlier) => {
                let second = submission.whole();
                submission.files = earlier;
                self.two_versions(&package, submission.whole(), second)
            }
            wrapping @ (Wrapping::Any | Wrapping::Named) => {
                let is_named = wrapping == Wrapping::Named;
                let suits = |form: &&Form| form.suits(&submission, is_named, self.platform);
                let forms: Vec<&Form> = FORMS.iter().filter(suits).collect();
                let form = **self.random.one_of(&forms);
                let mut description = form.description().to_owned();
                if submission.may_be_untidy && self.random.happens(35) {
                    let leftover = *self.random.one_of(LEFTOVERS);
                    add_leftover(leftover, &mut submission.files);
                    description = format!("{description}; {}", leftover.description());
                }
                Upload {
                    form: description,
                    uploads: self.uploads(form, submission),
                }
            }
        }
    }

    fn zip(&self, files: &RawFiles) -> Vec<u8> {
        zip(files, self.time)
    }

    fn two_versions(&mut self, package: &str, first: RawFiles, second: RawFiles) -> Upload {
        if self.random.happens(50) {
            let mut both = in_folder(&format!("v1/{package}"), first);
            both.extend(in_folder(&format!("v2/{package}"), second));
            let bytes = self.zip(&both);
            return upload("two folders in a zip", format!("{package}.zip"), bytes);
        }
        let versions = [("v1", first), ("v2", second)];
        let archives = versions.map(|(version, files)| {
            let bytes = self.zip(&in_folder(package, files));
            (format!("{package}-{version}.zip"), bytes)
        });
        Upload {
            form: "two zips beside each other".to_owned(),
            uploads: RawFiles::from(archives),
        }
    }

    fn uploads(&mut self, form: Form, submission: Submission) -> RawFiles {
        let package = submission.package.as_str();
        let folder = || in_folder(package, submission.whole());
        let (ending, bytes) = match form {
            Form::SourceFolder => return submission.files,
            Form::FlatFiles => return flat(submission.files),
            Form::CrateFolder => return folder(),
            Form::Twice => {
                let again = self.zip(&in_folder("copy", submission.whole()));
                return RawFiles::from([
                    (format!("{package}.zip"), self.zip(&folder())),
                    ("the same again.zip".to_owned(), again),
                ]);
            }
            Form::Tar => ("tar", tar(&folder(), self.time)),
            Form::TarFromMac => {
                let files = with_apple_doubles(folder(), "");
                ("tar.gz", gz(&tar(&files, self.time)))
            }
            Form::Zip => ("zip", self.zip(&folder())),
            Form::ZipOfContents => ("zip", self.zip(&submission.whole())),
            Form::ZipOfSources => ("zip", self.zip(&submission.files)),
            Form::ZipFromMac => ("zip", self.zip(&with_apple_doubles(folder(), "__MACOSX/"))),
            Form::ZipWithTarget => {
                let files = with_target(package, submission.whole());
                ("zip", self.zip(&files))
            }
            Form::ZipInZip => {
                let inner = (format!("{package}.zip"), self.zip(&folder()));
                ("zip", self.zip(&RawFiles::from([inner])))
            }
            Form::ZipOfWorkspace => {
                let files = workspace(package, submission.whole());
                ("zip", self.zip(&files))
            }
        };
        let name = if self.random.happens(60) {
            package
        } else {
            self.random.one_of(ARCHIVES)
        };
        RawFiles::from([(format!("{name}.{ending}"), bytes)])
    }
}

fn upload(form: &str, name: String, bytes: Vec<u8>) -> Upload {
    Upload {
        form: form.to_owned(),
        uploads: RawFiles::from([(name, bytes)]),
    }
}

/// Moves `files` into `folder`.
fn in_folder(folder: &str, files: RawFiles) -> RawFiles {
    files
        .into_iter()
        .map(|(path, bytes)| (format!("{folder}/{path}"), bytes))
        .collect()
}

/// Moves the sources out of `src/`.
fn flat(files: RawFiles) -> RawFiles {
    files
        .into_iter()
        .map(|(path, bytes)| (path.trim_start_matches("src/").to_owned(), bytes))
        .collect()
}

/// Adds macOS's `._` file for each file, under the path prefix `above`.
fn with_apple_doubles(mut files: RawFiles, above: &str) -> RawFiles {
    for path in files.keys().cloned().collect::<Vec<_>>() {
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", &path));
        let shadow = format!("{above}{folder}/._{name}");
        files.insert(shadow, APPLE_DOUBLE.to_vec());
    }
    files
}

/// Returns the crate's folder with a small imitation of `target/`.
fn with_target(package: &str, mut files: RawFiles) -> RawFiles {
    let krate = package.replace('-', "_");
    let mut add = |path: String, bytes: &[u8]| drop(files.insert(path, bytes.to_vec()));
    let tag = b"Signature: 8a477f597d28d172789f06886806bc55\n";
    add("target/CACHEDIR.TAG".to_owned(), tag);
    add("target/.rustc_info.json".to_owned(), b"{}");
    for unit in 0..60 {
        let object = format!("target/debug/incremental/{krate}-1x2y/s-abc/{unit:02}.o");
        add(object, b"\x7fELF\x02\x01\x01");
    }
    let generated = format!("target/debug/build/{package}-0a1b/out/lib.rs");
    add(generated, b"pub const GENERATED: bool = true;\n");
    in_folder(package, files)
}

/// Wraps the crate in a workspace with the course's layout.
fn workspace(package: &str, files: RawFiles) -> RawFiles {
    let manifest = "[workspace]\nresolver = \"1\"\nmembers = [\"crates/*\"]\n";
    let mut files = in_folder(&format!("crates/{package}"), files);
    files.insert("Cargo.toml".to_owned(), manifest.as_bytes().to_vec());
    files.insert("README.md".to_owned(), b"# My course\n".to_vec());
    in_folder("distributed-systems", files)
}
