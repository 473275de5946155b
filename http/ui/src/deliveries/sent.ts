// The server keeps no file names, so only the sender's browser can put one on a receipt.

import { recall, remember } from "../state/storage";

const KEPT = 200;

const sentFiles = () => recall<[delivery: string, name: string][]>("sent", []);

export const noteSentFile = (delivery: string, name: string) =>
  remember("sent", [...sentFiles(), [delivery, name]].slice(-KEPT));

export const sentFileName = (delivery: string) => new Map(sentFiles()).get(delivery);
