export const welcomeText = {
  awaiting: "Waiting for you",
  showAll: (n: number) => `Show all ${n}`,
  seeAs: "See the demo as",
  roles: {
    admin: "Administrator",
    "demo-clerk": "Clerk",
    "demo-steward": "Steward",
    "demo-analyst": "Analyst",
    "demo-researcher": "Researcher",
  } as Record<string, string>,
};
