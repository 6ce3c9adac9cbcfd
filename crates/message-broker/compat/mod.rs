// Former names, which the grader adds to this module for older overlays.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use self::call::{group_by_partition, name_of};
use self::model::client::TestClock;
use crate::{
    BrokerConfig, BrokerError, Clock, DeliverySemantics, Message, MessageBroker, Offset,
    PartitionId, PublishResult, TopicConfig,
};
