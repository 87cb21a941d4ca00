//! Tests that What if's worker also answers "Before you merge".

use ringside::whatif::respond;

const SCALABLE_VALUES: &str = "deploymentMode: SimpleScalable
loki:
  image: {tag: 3.7.2}
  storage: {type: s3, bucketNames: {chunks: a, ruler: b}}
  useTestSchema: true
write:
  replicas: 3
read: {replicas: 2}
backend: {replicas: 3}
";

#[test]
fn worker_request_returns_the_plan_as_json() {
    let new = SCALABLE_VALUES.replacen("replicas: 3", "replicas: 2", 1);
    let plan = serde_json::json!({ "old": SCALABLE_VALUES, "new": new });
    let request = serde_json::json!({ "plan": plan, "first": true, "address": "https://ringside.example/" });
    let response: serde_json::Value = serde_json::from_str(&respond(&request.to_string())).unwrap();
    let keys: Vec<_> =
        response["rows"].as_array().unwrap().iter().map(|row| row["key"].as_str().unwrap()).collect();
    let expected_keys =
        ["lose_pushes", "lose_queries", "lose_zone", "rollout", "failing", "moved", "load", "noticed"];
    assert_eq!(keys, expected_keys);
    assert_eq!((&response["verdict"], &response["error"]), (&"worse".into(), &serde_json::Value::Null));
    let error_response = respond(r#"{"plan": {"old": "a", "new": ""}}"#);
    assert!(error_response.contains("error"), "{error_response}");
}
