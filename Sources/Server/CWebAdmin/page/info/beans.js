// The management beans, which hold what the server knows of itself.
import { ask } from "../server.js";

/** All beans whose names fit a pattern, with `title` for people. */
export async function beans(pattern = "org.neo4j:*") {
  const list = await ask("db/manage/server/jmx/query", { method: "POST", body: [pattern] });
  return list.map(bean => ({ ...bean, title: /name=([^,]*)/.exec(bean.name)?.[1] ?? bean.name }));
}

/** The attributes of one bean by name. */
export async function beanValues(title) {
  const [bean] = await beans(`org.neo4j:*,name=${title}`);
  return Object.fromEntries((bean?.attributes ?? []).map(({ name, value }) => [name, value]));
}
