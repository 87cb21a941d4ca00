//! The tour's first chapter: the cluster, its tokens, and the way of one log line.

use ringside_change::words::pod_noun;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::text::{format_count, join_sentences, spell_number};

use super::event_captions::plural_noun;
use super::{Stage, StepTopic, Tour};

const SHOWN_TOKENS: usize = 4;
/// With this seed, the tokens of a small cluster lie well apart.
const SEED: u64 = 2;

impl Tour {
    pub(super) fn add_ring_chapter(&mut self, stage: &Stage, opening: &str) {
        let shape = stage.subject.shape;
        let reset = format!("chapter: The ring\nreset: num-tokens={SHOWN_TOKENS}, seed={SEED}\n");
        self.add_step(StepTopic::Healthy, opening, &reset);

        let tokens = self.describe_tokens(shape, stage.subject.options.lifecycler.num_tokens);
        self.add_drawn_step(StepTopic::Healthy, &tokens, "tokens", "button: See the ring\n");
        if shape.ingesters > 1 {
            self.add_drawn_step(
                StepTopic::Healthy,
                &describe_walk(shape),
                "tokens, stream",
                "button: Send a line\n",
            );
        }
    }

    fn describe_tokens(&self, shape: ClusterShape, token_count: usize) -> String {
        let count = format_count(token_count as u64);
        let (idea, real) = match (shape.ingesters, self.is_own) {
            (1, _) => (
                format!(
                    "{} only {} owns the whole ring. It picks random spots on it, called **tokens**, and would only \
                     share the arcs between them if there were more.",
                    self.possessive(),
                    pod_noun(shape)
                ),
                format!("It really picks {count}"),
            ),
            (_, is_own) => (
                format!(
                    "A ring decides which {} get a line. Each one picks random spots on it, called **tokens**, and \
                     owns the arcs that lead up to them.",
                    plural_noun(shape)
                ),
                if is_own {
                    format!("Yours pick {count} each")
                } else {
                    format!("They really pick {count} each")
                },
            ),
        };
        match token_count {
            SHOWN_TOKENS => idea,
            _ => format!("{idea} {real}, but {SHOWN_TOKENS} are easier to see."),
        }
    }
}

fn describe_walk(shape: ClusterShape) -> String {
    let copies = shape.replica_count();
    let owners = match copies {
        1 => "The next owner clockwise gets the line.".to_owned(),
        _ if shape.is_zone_aware && copies == shape.zones => {
            "The next owner in each zone gets the line.".to_owned()
        }
        _ if shape.is_zone_aware => {
            format!("The next {} owners in different zones get the line.", spell_number(copies))
        }
        _ => format!("The next {} owners clockwise get the line.", spell_number(copies)),
    };
    let ending = match copies {
        _ if copies >= shape.ingesters => {
            format!(
                "There are only {} {}, so each gets every line.",
                spell_number(shape.ingesters),
                plural_noun(shape)
            )
        }
        1 => "Drag it, and see who gets the line.".to_owned(),
        _ => "Drag it, and see who gets the copies.".to_owned(),
    };
    let stream = "Lines with the same labels form a **stream**, which always starts at the same spot.";
    join_sentences([&*owners, stream, &ending])
}
