//! The clusters with which What if opens. Simulate offers them too.

/// A cluster whose table is computed when the site is built.
#[derive(Debug)]
pub struct Example {
    pub title: &'static str,
    /// The file name, without `.html`.
    pub page: &'static str,
    /// What the community's chart 18.11 makes of the fewest values for such a cluster.
    pub settings: &'static str,
}

pub const EXAMPLES: [Example; 4] = [
    Example {
        title: "One pod",
        page: "survives",
        settings: "mode=single-binary&ingesters=1&zones=0&replication_factor=1&storage=filesystem&volumes=on\
                   &flush_on_shutdown=on&unready_pods=on&chart=community&gateway=1&facts=volumes,flush_on_shutdown,unready_pods",
    },
    Example {
        title: "Three pods",
        page: "survives-three-pods",
        settings: "mode=single-binary&ingesters=3&zones=0&replication_factor=3&storage=object-store&volumes=on\
                   &flush_on_shutdown=on&unready_pods=on&chart=community&gateway=1\
                   &facts=replication_factor,volumes,flush_on_shutdown,unready_pods",
    },
    Example {
        title: "Three write pods",
        page: "survives-three",
        settings: "mode=simple-scalable&ingesters=3&zones=0&replication_factor=3&storage=object-store&volumes=on\
                   &flush_on_shutdown=on&unready_pods=on&chart=community&gateway=1\
                   &facts=replication_factor,volumes,flush_on_shutdown,unready_pods",
    },
    Example {
        title: "Zones",
        page: "survives-zones",
        settings: "mode=distributed&ingesters=6&zones=3&replication_factor=3&storage=object-store&volumes=off\
                   &flush_on_shutdown=on&unready_pods=on&chart=community&gateway=1\
                   &facts=replication_factor,volumes,flush_on_shutdown,unready_pods",
    },
];
