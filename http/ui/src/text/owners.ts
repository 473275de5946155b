import { count } from "./en";

export const ownerText = {
  title: "Owners",
  none: "No user owns anything yet.",
  kindHeading: "Kind",
  kind: (kind: string) => (kind === "chart" ? "Saved chart" : kind[0].toUpperCase() + kind.slice(1).replace("_", " ")),
  allAtOnce: "To give away all that a user has, with their studies and saved charts, choose Hand over under People.",
  handOver: "Hand over",
  ownsNothing: "This user owns nothing.",
  someLendRights:
    "Some of these will run with the new owner's rights. Choose somebody who sees no more than their readers should.",
  handedOver: (n: number, owner: string, refused: number) =>
    `${owner} has taken over ${count(n, "thing")}.${refused ? " These have stayed:" : ""}`,
  alsoOwns: (n: number) =>
    `The user owns ${count(n, "further thing")}, such as dashboards or studies. Choose Hand over to pass them on.`,
  studies: "Studies",
  owner: "Owner",
  dropped: "Deleted user",
  runsWith: "Runs with",
  ownersRights: "The owner's rights",
  stopped: "Stopped until it has an owner",
  change: "Change owner",
  newOwner: "New owner",
  chooseOne: "Choose the new owner.",
  lendsRights: "It will run with the new owner's rights. Choose somebody who sees no more than its readers should.",
  mayChange: "The new owner can see and change it.",
  willStop: "These run with this user's rights, and stop until you hand them over to somebody else:",
};
