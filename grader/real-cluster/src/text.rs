//! Turns values into lines of RON, for the network, the files and the command line. Unlike JSON,
//! RON allows any type as the key of a map, and looks much like Rust.

use std::any::type_name;
use std::mem::discriminant;

use anyhow::{Context, Result, anyhow, bail, ensure};
use ron::extensions::Extensions;
use serde::Serialize;
use serde::de::DeserializeOwned;
use testbed::sim::Service;

/// Limits nesting, so that no line can overflow the stack.
const MAX_WRITE_DEPTH: usize = 128;
/// When it reads a value, RON counts up to four levels for each that it counts when it writes.
const MAX_READ_DEPTH: usize = 4 * MAX_WRITE_DEPTH;

/// RON cannot read a newtype's parentheses inside a tagged enum, so we leave them out.
fn dialect() -> ron::Options {
    ron::Options::default().with_default_extension(Extensions::UNWRAP_NEWTYPES)
}

/// Returns the value as one line, without a line break at its end.
pub fn encode<T: Serialize>(value: &T) -> Result<String> {
    let name = type_name::<T>();
    let text = match dialect()
        .with_recursion_limit(MAX_WRITE_DEPTH)
        .to_string(value)
    {
        Err(ron::Error::ExceededRecursionLimit) => {
            bail!("a `{name}` is nested too deeply; use a `Vec` instead of a chain of boxes")
        }
        text => text.with_context(|| format!("cannot serialize a `{name}`"))?,
    };
    // RON escapes a line break in a string, but not in a `char`.
    Ok(text.replace('\n', "\\n"))
}

/// People and release 0.5.0 write plain RON, so that is tried first.
pub fn decode<T: DeserializeOwned>(line: &[u8]) -> Result<T, ron::Error> {
    let read = |options: ron::Options| {
        options
            .with_recursion_limit(MAX_READ_DEPTH)
            .from_bytes(line)
    };
    read(ron::Options::default())
        .or_else(|_| read(dialect()))
        .map_err(|error| error.code)
}

/// Fails unless `value` can be read back. Serde writes some shapes that it cannot read, or that it
/// reads as another value, and the simulator never notices, because it serializes nothing.
pub fn check<T: Value>(value: &T) -> Result<()> {
    let text = encode(value)?;
    let read_back = || {
        let copy: T = decode(text.as_bytes())?;
        let copy_text = encode(&copy)?;
        let is_same = has_same_bytes(copy_text.as_bytes(), text.as_bytes());
        ensure!(is_same, "it turns into `{copy_text:.200}`");
        ensure!(
            discriminant(&copy) == discriminant(value),
            "it turns into another variant"
        );
        Ok(())
    };
    read_back().map_err(|error| {
        anyhow!(
            "a `{}` cannot be read back from its text `{text:.200}`: {error}\nUse serde's plain \
             derives for that type, without tags or flattening.",
            type_name::<T>()
        )
    })
}

/// Compares two encodings. It ignores the order of their bytes, because a `HashMap` and its copy
/// list their entries in different orders.
pub fn has_same_bytes(one: &[u8], other: &[u8]) -> bool {
    let count = |bytes: &[u8]| {
        let mut counts = [0_usize; 256];
        for byte in bytes {
            counts[*byte as usize] += 1;
        }
        counts
    };
    one == other || count(one) == count(other)
}

/// A service whose values can leave its process.
pub trait Portable:
    Service<Message: Value, Request: Value, Response: Value, Record: Value>
{
}

impl<S> Portable for S where
    S: Service<Message: Value, Request: Value, Response: Value, Record: Value>
{
}

pub trait Value: Serialize + DeserializeOwned {}

impl<T: Serialize + DeserializeOwned> Value for T {}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, HashSet};

    use serde::{Deserialize, Serialize};

    use super::{Value, check, encode};

    #[derive(Serialize, Deserialize)]
    struct Ballot(u64);

    #[derive(Serialize, Deserialize)]
    #[serde(tag = "type", rename_all = "kebab-case")]
    enum Tagged<T> {
        HasValue { value: T },
        IsEmpty {},
    }

    #[derive(Serialize, Deserialize)]
    struct Flattened<T> {
        id: Ballot,
        #[serde(flatten)]
        body: Tagged<T>,
    }

    #[derive(Serialize, Deserialize)]
    #[serde(untagged)]
    enum Untagged {
        Promised { ballot: u64 },
        Refused { ballot: u64 },
        Accepted { ballot: u64, value: u64 },
    }

    #[derive(Clone, Serialize, Deserialize)]
    enum Tree {
        Leaf,
        Boxed(Box<Tree>),
        Pair(u8, Box<Tree>),
        Block { parent: Option<Box<Tree>> },
        Named { child: Box<Tree> },
        Map(BTreeMap<u8, Vec<Tree>>),
    }

    #[test]
    fn whatever_depth_can_be_written_can_be_read() {
        let levels: [fn(Box<Tree>) -> Tree; 5] = [
            Tree::Boxed,
            |tree| Tree::Pair(0, tree),
            |tree| Tree::Block { parent: Some(tree) },
            |child| Tree::Named { child },
            |tree| Tree::Map([(0, vec![*tree])].into()),
        ];
        for add_level in levels {
            let mut tree = Tree::Leaf;
            while encode(&add_level(Box::new(tree.clone()))).is_ok() {
                tree = add_level(Box::new(tree));
            }
            check(&tree).unwrap();
        }
    }

    #[test]
    fn the_usual_shapes_are_read_back() {
        let value = BTreeMap::from([((1, 2), Some(Ballot(3)))]);
        let body = Tagged::HasValue { value };
        check(&body).unwrap();
        let id = Ballot(4);
        check(&Flattened { id, body }).unwrap();
        check(&Tagged::<()>::IsEmpty {}).unwrap();
        check(&(Some(None::<u8>), u128::MAX, f64::NAN, '\n')).unwrap();
        check(&(0..100).collect::<HashSet<u8>>()).unwrap();
    }

    #[test]
    fn any_other_shape_is_refused_with_the_name_of_its_type() {
        #[track_caller]
        fn assert_refused(value: impl Value, name: &str) {
            let error = check(&value).unwrap_err().to_string();
            assert!(error.contains(name), "{error}");
        }

        let ballot = 1;
        assert_refused(Tagged::HasValue { value: u128::MAX }, "Tagged<u128>");
        assert_refused(Untagged::Refused { ballot }, "Untagged");
        assert_refused([Untagged::Accepted { ballot, value: 2 }], "Untagged");
    }
}
