//! The records that a database can store.

// solution
use std::fmt::Debug;
use std::marker::PhantomData;

// end solution
use serde::Serialize;
use serde::de::DeserializeOwned;
// solution
use serde_json::Value;
// end solution

/// A type of record, stored in a collection of its own.
pub trait Collection: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// Name of the collection, such as `orders`.
    const NAME: &'static str;

    /// Id of this record, unique in the collection.
    fn id(&self) -> String;
}

// solution
/// A [`Collection`] as a trait object, for code that has only the collection's name.
pub(crate) trait RecordType: Debug + Send + Sync {
    /// The id of a record, or an error if `value` is not a record of this collection.
    fn record_id(&self, value: &Value) -> Result<String, serde_json::Error>;
}

pub(crate) struct RecordTypeOf<C>(pub(crate) PhantomData<C>);

impl<C: Collection> Debug for RecordTypeOf<C> {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(C::NAME)
    }
}

impl<C: Collection> RecordType for RecordTypeOf<C> {
    fn record_id(&self, value: &Value) -> Result<String, serde_json::Error> {
        Ok(serde_json::from_value::<C>(value.clone())?.id())
    }
}
// end solution
