//! The picture of a real ring, down to single tokens. It also finds the thing under a point.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::base::time::WallTime;
use crate::draw::camera::Camera;
use crate::draw::geometry::{Point, Size};
use crate::draw::palette::Role;
use crate::draw::ring;
use crate::draw::ring::{Area, Attention, Flight, Ingester, Layout, RingEntry, RingView, Stream};
use crate::draw::scene::Scene;
use crate::draw::snapshot::ProcessState;
use crate::draw::table::natural;
use crate::dskit::ring::{Ring, Topology, token_distance};

/// A token's part of the ring: the keys from the previous token up to one less than itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct TokenArc {
    /// The token's position in the ring's tokens.
    pub position: usize,
    /// The token itself.
    pub token: u32,
    /// Its first key, which is the token before it.
    pub from: u32,
    /// Number of keys; 2³² in a ring with one token.
    pub keys: u64,
    /// The instance that owns it.
    pub owner: u32,
}

/// What can be under the pointer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Target {
    /// An instance, by its index in the ring.
    Instance(u32),
    /// A token's arc, by the token's position.
    Token(usize),
}

/// The selection and what is under the pointer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Focus {
    /// What is under the pointer.
    pub hover: Option<Target>,
    /// The selected instance's index.
    pub instance: Option<u32>,
    /// The selected token's position.
    pub token: Option<usize>,
}

/// A ring, prepared for painting.
#[derive(Debug)]
pub struct Picture {
    ring: Ring,
    view: RingView,
    /// The instance at each place around the ring.
    order: Vec<u32>,
    /// The number of each instance's colour, which it keeps when others come and go.
    colours: BTreeMap<Arc<str>, u32>,
}

impl Picture {
    /// Prepares the ring of an instant.
    pub fn new(ring: Ring, now: WallTime) -> Self {
        let mut picture =
            Self { ring, view: RingView::default(), order: Vec::new(), colours: BTreeMap::new() };
        picture.place_tokens();
        picture.look_again(now);
        picture
    }

    /// Takes a newer ring. Data that only depends on the tokens is only computed again if they have changed.
    pub fn renewed(mut self, ring: Ring, now: WallTime) -> Self {
        let has_same_tokens = Arc::ptr_eq(self.ring.topology(), ring.topology());
        self.ring = ring;
        if !has_same_tokens {
            self.place_tokens();
        }
        self.look_again(now);
        self
    }

    fn place_tokens(&mut self) {
        let (instances, topology) = (self.ring.instances(), self.ring.topology());
        let mut order = Vec::from_iter(0..instances.len() as u32);
        let stands = |instance: &u32| (topology.zone_of(*instance), &*instances[*instance as usize].0);
        order.sort_by(|one, other| RingView::order(stands(one), stands(other)));
        let mut places = vec![0; order.len()];
        order.iter().zip(0..).for_each(|(instance, place)| places[*instance as usize] = place);
        self.view.place_tokens(topology, &places);
        self.view.places = places.into_iter().map(Some).collect();
        self.view.zones = topology.zones().iter().map(Arc::clone).collect();
        self.view.stream = None;
        self.order = order;
        self.give_colours();
    }

    /// Those that are new take the colours that are free.
    fn give_colours(&mut self) {
        let instances = self.ring.instances();
        self.colours.retain(|id, _| self.ring.index_of(id).is_some());
        let taken = BTreeSet::from_iter(self.colours.values().copied());
        let mut new = Vec::from_iter(instances.iter().map(|(id, _)| id));
        new.retain(|id| !self.colours.contains_key(*id));
        new.sort_by(|one, other| natural(one, other));
        let free = (0..).filter(|number| !taken.contains(number));
        self.colours.extend(new.into_iter().cloned().zip(free));
        let colour = |instance: &u32| self.colours.get(&instances[*instance as usize].0).copied();
        self.view.colours = self.order.iter().filter_map(colour).collect();
    }

    /// Shows the known state of the processes behind the entries.
    pub fn tell(&mut self, processes: &BTreeMap<Arc<str>, ProcessState>) {
        for ingester in &mut self.view.ingesters {
            if let Some(process) = processes.get(&ingester.name) {
                ingester.process = *process;
            }
        }
    }

    /// The picture in words, with a sentence for each instance.
    pub fn facts(&self) -> Vec<String> {
        self.view.facts()
    }

    fn look_again(&mut self, now: WallTime) {
        let ring = &self.ring;
        let ingester = |&instance: &u32| {
            let entry = RingEntry::new(ring, instance, now);
            Ingester {
                name: Arc::clone(ring.id(instance)),
                zone: ring.topology().zone_of(instance) as u16,
                // A ring page knows of a process only by its heartbeats.
                process: if entry.is_unhealthy() { ProcessState::Unknown } else { ProcessState::Up },
                entry: Some(entry),
            }
        };
        self.view.ingesters = self.order.iter().map(ingester).collect();
    }

    /// Shows the place of a stream and the instances that have its copies, and whether each of them can serve it.
    pub fn trace(&mut self, labels: &str, key: u32, copies: impl Iterator<Item = (u32, bool)>) {
        let place = |instance: u32| self.view.places[instance as usize].unwrap_or_default();
        let copies = copies.map(|(instance, takes)| (place(instance), takes)).collect();
        self.view.stream = Some(Stream { labels: labels.into(), key, copies });
    }

    /// Shows no stream any more.
    pub fn untrace(&mut self) {
        self.view.stream = None;
    }

    /// The key of the stream that is shown.
    pub fn traced_key(&self) -> Option<u32> {
        self.view.stream.as_ref().map(|stream| stream.key)
    }

    /// The whole ring on a canvas.
    pub fn home(&self, size: Size) -> Camera {
        let layout = Layout::new(&self.view, whole(size));
        Camera::home(size, layout.center, layout.radius)
    }

    /// The ring itself.
    pub fn ring(&self) -> &Ring {
        &self.ring
    }

    /// The colour of an instance; `None` where there are too many for one each.
    pub fn colour(&self, instance: u32) -> Option<Role> {
        let place = self.view.place_of(instance)?;
        (self.order.len() <= ring::COLOURED).then(|| self.view.colour(place))
    }

    /// The arc of the token at a position.
    pub fn arc(&self, position: usize) -> Option<TokenArc> {
        arc(self.ring.topology(), position)
    }

    /// Position of an instance's token; `None` if another instance owns it.
    pub fn position_of(&self, instance: u32, token: u32) -> Option<usize> {
        let topology = self.ring.topology();
        let position = topology.search(token.wrapping_sub(1));
        let found =
            topology.tokens().get(position) == Some(&token) && topology.owners()[position] == instance;
        found.then_some(position)
    }

    /// What is under a point. `slack` makes it larger for fingers.
    pub fn hit(&self, camera: &Camera, point: Point, slack: f64) -> Option<Target> {
        let layout = Layout::new(&self.view, whole(camera.size())).through(camera);
        match layout.hit(&self.view, point, slack)? {
            ring::Target::Ingester(place) => Some(Target::Instance(self.order[place as usize])),
            ring::Target::Key(key) if !self.view.tokens.is_empty() => {
                Some(Target::Token(self.ring.topology().search(key)))
            }
            _ => None,
        }
    }

    /// The next token from `position`, clockwise if `by` is positive; among the instance's own tokens if one is
    /// given.
    pub fn step(&self, position: Option<usize>, instance: Option<u32>, by: isize) -> Option<usize> {
        let topology = self.ring.topology();
        let total = topology.tokens().len();
        let Some(instance) = instance else {
            let from = position.map_or(if by > 0 { -1 } else { 0 }, |position| position as isize);
            return (total > 0).then(|| (from + by).rem_euclid(total as isize) as usize);
        };
        let own = self.ring.instance(instance).tokens.as_slice();
        let at = position.map(|position| topology.tokens()[position]);
        let from = match at {
            Some(token) => own.partition_point(|&other| other < token) as isize,
            None if by > 0 => -1,
            None => 0,
        };
        // Between two of its tokens, the next one is at `from`.
        let between = at.is_some_and(|token| own.get(from as usize) != Some(&token)) && by > 0;
        let next = from + by - isize::from(between);
        let next = (!own.is_empty()).then(|| own[next.rem_euclid(own.len() as isize) as usize])?;
        self.position_of(instance, next)
    }

    /// Position of an instance's token nearest to a key, in either direction.
    pub fn nearest_token(&self, instance: u32, key: u32) -> Option<usize> {
        let tokens = self.ring.instances().get(instance as usize)?.1.tokens.as_slice();
        let distance = |token: u32| token.wrapping_sub(key).min(key.wrapping_sub(token));
        let nearest = tokens.iter().copied().min_by_key(|&token| distance(token))?;
        self.position_of(instance, nearest)
    }

    /// Draws what `camera` sees.
    pub fn paint(&self, camera: &Camera, focus: Focus, scene: &mut Scene) {
        let place = |instance: u32| self.view.place_of(instance);
        // Any key of a token's arc stands for it, and its last one always is there.
        let key = |position: usize| Some(self.arc(position)?.token.wrapping_sub(1));
        let pointed = match focus.hover {
            Some(Target::Instance(instance)) => place(instance).map(ring::Target::Ingester),
            Some(Target::Token(position)) => key(position).map(ring::Target::Key),
            None => None,
        };
        let attention = Attention {
            pointed,
            selected: focus.instance.and_then(place),
            key: focus.token.and_then(key),
            ..Attention::default()
        };
        scene.clear();
        let frame = whole(camera.size());
        ring::paint(&self.view, (&[], Flight::default()), attention, frame, Some(camera), scene);
    }
}

const fn whole(size: Size) -> Area {
    Area::new(Point::new(0.0, 0.0), size.width, size.height)
}

/// The arc of the token at `position`.
fn arc(topology: &Topology, position: usize) -> Option<TokenArc> {
    let tokens = topology.tokens();
    let &token = tokens.get(position)?;
    let from = tokens[(position + tokens.len() - 1) % tokens.len()];
    Some(TokenArc {
        position,
        token,
        from,
        keys: token_distance(from, token),
        owner: topology.owners()[position],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{Desc, InstanceDesc, InstanceState, RingConfig};

    const SIZE: Size = Size { width: 800.0, height: 700.0 };

    /// A ring of `count` instances in `zones` zones, with tokens spread by a multiplicative hash. All are healthy.
    fn picture(count: u32, tokens: u32, zones: u32) -> Picture {
        let instance = |index: u32| {
            let tokens = (0..tokens).map(|i| (index * tokens + i).wrapping_mul(2_654_435_761));
            let desc = InstanceDesc {
                addr: Arc::from(format!("10.0.0.{index}:9095")),
                zone: Arc::from(if zones > 1 { format!("zone-{}", index % zones) } else { String::new() }),
                state: InstanceState::Active,
                timestamp: 1_000,
                tokens: Vec::from_iter(tokens).into(),
                ..Default::default()
            };
            (format!("ingester-{index}"), desc)
        };
        let desc: Desc = (0..count).map(instance).collect();
        Picture::new(Ring::new(&desc, RingConfig::default()), WallTime::from_unix_secs(1_002))
    }

    fn labels(picture: &Picture, camera: &Camera, focus: Focus) -> Vec<String> {
        let mut scene = Scene::default();
        picture.paint(camera, focus, &mut scene);
        scene.labels().map(|(_, text)| text.to_owned()).collect()
    }

    #[test]
    fn a_point_on_the_band_is_the_first_token_above_its_key() {
        let picture = picture(3, 128, 1);
        let camera = picture.home(SIZE);
        for position in [0, 1, 200, 383] {
            let arc = picture.arc(position).unwrap();
            let middle = f64::from(arc.from) + arc.keys as f64 / 2.0;
            assert_eq!(picture.hit(&camera, camera.at(middle, -8.0), 0.0), Some(Target::Token(position)));
        }
        assert_eq!(picture.hit(&camera, camera.center(), 0.0), None);
    }

    #[test]
    fn every_instance_is_found_where_it_stands_whatever_the_order_of_names_and_zones() {
        for zones in [1, 3] {
            let picture = picture(12, 8, zones);
            let camera = picture.home(SIZE);
            let layout = Layout::new(&picture.view, whole(SIZE));
            let mut found = Vec::new();
            for disc in &layout.discs {
                let Some(Target::Instance(one)) = picture.hit(&camera, *disc, 0.0) else {
                    panic!("no instance is hit")
                };
                found.push(picture.ring().id(one).to_string());
            }
            let first = found[..4].join(" ");
            let expected = if zones == 1 {
                "ingester-0 ingester-1 ingester-2 ingester-3"
            } else {
                "ingester-0 ingester-3 ingester-6 ingester-9"
            };
            assert_eq!(first, expected);
        }
    }

    #[test]
    fn an_instance_keeps_its_colour_when_another_joins_before_it() {
        let of = |names: &[&str]| {
            let instance = |(number, name): (u32, &&str)| {
                let desc = InstanceDesc {
                    state: InstanceState::Active,
                    timestamp: 1_000,
                    tokens: vec![number * 1_000 + 1].into(),
                    ..Default::default()
                };
                ((*name).to_owned(), desc)
            };
            let desc: Desc = (0..).zip(names).map(instance).collect();
            Ring::new(&desc, RingConfig::default())
        };
        let now = WallTime::from_unix_secs(1_002);
        let colour = |picture: &Picture, name: &str| picture.colour(picture.ring().index_of(name).unwrap());
        let picture = Picture::new(of(&["b", "c"]), now);
        let before = [colour(&picture, "b"), colour(&picture, "c")];
        let picture = picture.renewed(of(&["a", "b", "c"]), now);
        assert_eq!([colour(&picture, "b"), colour(&picture, "c")], before);
        assert!(!before.contains(&colour(&picture, "a")));
        let picture = picture.renewed(of(&["a", "c", "d"]), now);
        assert_eq!(colour(&picture, "d"), before[0], "b's colour is free again");
    }

    #[test]
    fn arcs_follow_each_other_and_cover_the_ring() {
        let picture = picture(3, 128, 1);
        let total: u64 = (0..384).map(|position| picture.arc(position).unwrap().keys).sum();
        assert_eq!(total, 1 << 32);
        assert_eq!(picture.arc(384), None);
    }

    #[test]
    fn steps_go_round_the_ring_and_round_an_instance() {
        let picture = picture(3, 4, 1);
        assert_eq!(picture.step(None, None, 1), Some(0));
        assert_eq!(picture.step(Some(11), None, 1), Some(0));
        assert_eq!(picture.step(Some(0), None, -1), Some(11));
        let mut position = None;
        for _ in 0..4 {
            position = picture.step(position, Some(1), 1);
            assert_eq!(picture.arc(position.unwrap()).unwrap().owner, 1);
        }
        let first = picture.step(None, Some(1), 1);
        assert_eq!(picture.step(position, Some(1), 1), first, "four steps are once round");
    }

    #[test]
    fn the_nearest_token_is_found_across_the_top() {
        let picture = picture(3, 4, 1);
        let token = |position: Option<usize>| picture.arc(position.unwrap()).unwrap().token;
        let own: Vec<u32> = picture.ring().instance(1).tokens.as_slice().to_vec();
        for &wanted in &own {
            assert_eq!(token(picture.nearest_token(1, wanted.wrapping_add(3))), wanted);
        }
        let away = |token: u32| token.min(token.wrapping_neg());
        let nearest = own.iter().copied().min_by_key(|&token| away(token)).unwrap();
        assert_eq!(token(picture.nearest_token(1, 0)), nearest);
        assert_eq!(picture.nearest_token(9, 0), None);
    }

    #[test]
    fn close_up_every_wide_slice_says_whose_it_is_and_up_to_which_token() {
        let mut picture = picture(1000, 512, 1);
        picture.trace("{app=\"api\"}", 1_000_000_000, [(3, true), (4, false)].into_iter());
        let mut camera = picture.home(SIZE);
        camera.look_at(1e9, 50_000.0);
        let arc = picture.arc(picture.ring().topology().search(1_000_000_000)).unwrap();
        let texts = labels(&picture, &camera, Focus::default());
        assert!(texts.contains(&picture.ring().id(arc.owner).to_string()), "{texts:?}");
        assert!(texts.contains(&arc.token.to_string()), "{texts:?}");
    }

    #[test]
    fn a_stream_shows_its_labels_and_goes_with_its_ring() {
        let mut picture = picture(3, 16, 1);
        picture.trace("{app=\"api\"}", 7, [(0, true), (1, true), (2, false)].into_iter());
        assert_eq!(picture.traced_key(), Some(7));
        assert!(labels(&picture, &picture.home(SIZE), Focus::default()).contains(&"{app=\"api\"}".into()));
        picture.untrace();
        assert_eq!(picture.traced_key(), None);
    }

    #[test]
    fn an_empty_ring_can_be_drawn_and_pointed_at() {
        let picture = picture(0, 0, 1);
        let camera = picture.home(SIZE);
        assert!(labels(&picture, &camera, Focus::default()).is_empty());
        assert_eq!(picture.hit(&camera, camera.at(5.0, -8.0), 4.0), None);
    }
}
