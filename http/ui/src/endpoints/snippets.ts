// Programs that call an endpoint. Each value is a string literal of its language, and is escaped for the URL there.

export type Pairs = [name: string, value: string][];

/** url lacks the format. token says that the node needs one. */
type Snippet = (url: string, pairs: Pairs, token: boolean) => string;

/** JSON's escapes mean the same in Python and R. */
const quote = (text: string) => JSON.stringify(text);
const quoteShell = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;
const escapeM = (character: string) => `#(${character.charCodeAt(0).toString(16).padStart(4, "0")})`;
const quoteM = (text: string) => `"${text.replaceAll('"', '""').replace(/[#\0-\x1f]/g, escapeM)}"`;

export const snippets: Record<string, Snippet> = {
  curl: (url, pairs, token) =>
    [
      `curl --fail-with-body --globoff --get ${quoteShell(url + ".json")}`,
      ...(token ? ['-H "Authorization: Bearer $ASSAY_TOKEN"'] : []),
      ...pairs.map((pair) => `--data-urlencode ${quoteShell(pair.join("="))}`),
    ].join(" \\\n  "),

  Python: (url, pairs, token) => `import json${token ? ", os" : ""}
from urllib.parse import urlencode
from urllib.request import Request, urlopen

query = urlencode([${pairs.map((pair) => `(${pair.map(quote).join(", ")})`).join(", ")}])
headers = {${token ? '"Authorization": "Bearer " + os.environ["ASSAY_TOKEN"]' : ""}}
result = json.load(urlopen(Request(${quote(url + ".json?")} + query, headers=headers)))
print(json.dumps(result["rows"]))`,

  R: (url, pairs, token) => `values <- c(${pairs.map((pair) => pair.map(quote).join(" = ")).join(", ")})
escaped <- vapply(values, URLencode, "", reserved = TRUE, repeated = TRUE)
query <- paste(names(values), escaped, sep = "=", collapse = "&")
headers <- c(${token ? 'Authorization = paste("Bearer", Sys.getenv("ASSAY_TOKEN"))' : ""})
result <- read.csv(url(paste0(${quote(url + ".csv?")}, query), headers = headers),
  na.strings = "", colClasses = "character", encoding = "UTF-8") # keeps NA (sodium) and 007
print(result)`,

  // A value must not end the <script> element into which this is pasted.
  JavaScript: (url, pairs, token) =>
    `const query = new URLSearchParams(${JSON.stringify(pairs).replaceAll("<", "\\u003c")});
const headers = {${token ? ' Authorization: "Bearer YOUR_TOKEN" ' : ""}};
const response = await fetch(${quote(url + ".json?")} + query, { headers });
const result = await response.json();
if (!response.ok) throw new Error(result.detail);
console.log(JSON.stringify(result.rows));`,

  Excel: (url, pairs, token) => `// Data > Get Data > From Other Sources > Blank Query > Advanced Editor
let
  Values = {${pairs.map((pair) => `{${pair.map(quoteM).join(", ")}}`).join(", ")}},
  Query = Text.Combine(List.Transform(Values, each _{0} & "=" & Uri.EscapeDataString(_{1})), "&"),
  Options = [${token ? 'Headers = [Authorization = "Bearer YOUR_TOKEN"]' : ""}],
  Book = Excel.Workbook(Web.Contents(${quoteM(url + ".xlsx?")} & Query, Options), true)
in
  Book{0}[Data]`,
};
