#include "web_admin.h"

// The files of `page/`, as they are. The build notices when one of them changes. A new file needs its lines here.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char app_js[] = {
#embed "page/app.js"
};
static const unsigned char cluster_cluster_js[] = {
#embed "page/cluster/cluster.js"
};
static const unsigned char cluster_databases_js[] = {
#embed "page/cluster/databases.js"
};
static const unsigned char console_console_js[] = {
#embed "page/console/console.js"
};
static const unsigned char console_gremlin_js[] = {
#embed "page/console/gremlin.js"
};
static const unsigned char console_http_js[] = {
#embed "page/console/http.js"
};
static const unsigned char cypher_abbreviation_js[] = {
#embed "page/cypher/abbreviation.js"
};
static const unsigned char cypher_completion_js[] = {
#embed "page/cypher/completion.js"
};
static const unsigned char cypher_editor_js[] = {
#embed "page/cypher/editor.js"
};
static const unsigned char cypher_history_js[] = {
#embed "page/cypher/history.js"
};
static const unsigned char cypher_table_js[] = {
#embed "page/cypher/table.js"
};
static const unsigned char cypher_text_js[] = {
#embed "page/cypher/text.js"
};
static const unsigned char cypher_words_js[] = {
#embed "page/cypher/words.js"
};
static const unsigned char databases_js[] = {
#embed "page/databases.js"
};
static const unsigned char dom_js[] = {
#embed "page/dom.js"
};
static const unsigned char format_js[] = {
#embed "page/format.js"
};
static const unsigned char graph_board_js[] = {
#embed "page/graph/board.js"
};
static const unsigned char graph_captions_js[] = {
#embed "page/graph/captions.js"
};
static const unsigned char graph_changes_js[] = {
#embed "page/graph/changes.js"
};
static const unsigned char graph_explorer_js[] = {
#embed "page/graph/explorer.js"
};
static const unsigned char graph_export_js[] = {
#embed "page/graph/export.js"
};
static const unsigned char graph_forms_js[] = {
#embed "page/graph/forms.js"
};
static const unsigned char graph_groups_js[] = {
#embed "page/graph/groups.js"
};
static const unsigned char graph_inspector_js[] = {
#embed "page/graph/inspector.js"
};
static const unsigned char graph_layout_js[] = {
#embed "page/graph/layout.js"
};
static const unsigned char graph_looks_js[] = {
#embed "page/graph/looks.js"
};
static const unsigned char graph_painter_js[] = {
#embed "page/graph/painter.js"
};
static const unsigned char graph_picker_js[] = {
#embed "page/graph/picker.js"
};
static const unsigned char graph_scene_js[] = {
#embed "page/graph/scene.js"
};
static const unsigned char graph_search_js[] = {
#embed "page/graph/search.js"
};
static const unsigned char graph_values_js[] = {
#embed "page/graph/values.js"
};
static const unsigned char index_html[] = {
#embed "page/index.html"
};
static const unsigned char indexes_creation_js[] = {
#embed "page/indexes/creation.js"
};
static const unsigned char indexes_indexes_js[] = {
#embed "page/indexes/indexes.js"
};
static const unsigned char indexes_named_js[] = {
#embed "page/indexes/named.js"
};
static const unsigned char info_attributes_js[] = {
#embed "page/info/attributes.js"
};
static const unsigned char info_beans_js[] = {
#embed "page/info/beans.js"
};
static const unsigned char info_info_js[] = {
#embed "page/info/info.js"
};
static const unsigned char info_load_js[] = {
#embed "page/info/load.js"
};
static const unsigned char info_metrics_js[] = {
#embed "page/info/metrics.js"
};
static const unsigned char info_running_js[] = {
#embed "page/info/running.js"
};
static const unsigned char info_slow_js[] = {
#embed "page/info/slow.js"
};
static const unsigned char libraries_codemirror_css[] = {
#embed "page/libraries/codemirror.css"
};
static const unsigned char libraries_codemirror_js[] = {
#embed "page/libraries/codemirror.js"
};
static const unsigned char libraries_d3_force_js[] = {
#embed "page/libraries/d3-force.js"
};
static const unsigned char martlet_svg[] = {
#embed "page/martlet.svg"
};
static const unsigned char login_js[] = {
#embed "page/login.js"
};
static const unsigned char overview_assessment_js[] = {
#embed "page/overview/assessment.js"
};
static const unsigned char overview_chart_js[] = {
#embed "page/overview/chart.js"
};
static const unsigned char overview_figures_js[] = {
#embed "page/overview/figures.js"
};
static const unsigned char overview_overview_js[] = {
#embed "page/overview/overview.js"
};
static const unsigned char query_advice_js[] = {
#embed "page/query/advice.js"
};
static const unsigned char query_commands_js[] = {
#embed "page/query/commands.js"
};
static const unsigned char query_plan_js[] = {
#embed "page/query/plan.js"
};
static const unsigned char query_query_js[] = {
#embed "page/query/query.js"
};
static const unsigned char query_results_js[] = {
#embed "page/query/results.js"
};
static const unsigned char query_sample_js[] = {
#embed "page/query/sample.js"
};
static const unsigned char query_saved_js[] = {
#embed "page/query/saved.js"
};
static const unsigned char query_side_js[] = {
#embed "page/query/side.js"
};
static const unsigned char query_tabs_js[] = {
#embed "page/query/tabs.js"
};
static const unsigned char query_welcome_js[] = {
#embed "page/query/welcome.js"
};
static const unsigned char sample_graph_cypher[] = {
#embed "page/sample/graph.cypher"
};
static const unsigned char server_js[] = {
#embed "page/server.js"
};
static const unsigned char status_js[] = {
#embed "page/status.js"
};
static const unsigned char style_base_css[] = {
#embed "page/style/base.css"
};
static const unsigned char style_graph_css[] = {
#embed "page/style/graph.css"
};
static const unsigned char style_parts_css[] = {
#embed "page/style/parts.css"
};
static const unsigned char style_query_css[] = {
#embed "page/style/query.css"
};
static const unsigned char style_views_css[] = {
#embed "page/style/views.css"
};
static const unsigned char users_roles_js[] = {
#embed "page/users/roles.js"
};
static const unsigned char users_users_js[] = {
#embed "page/users/users.js"
};

#define FILE_AT(path, bytes) {path, bytes, sizeof bytes}

static const struct martlet_web_file files[] = {
    FILE_AT("app.js", app_js),
    FILE_AT("cluster/cluster.js", cluster_cluster_js),
    FILE_AT("cluster/databases.js", cluster_databases_js),
    FILE_AT("console/console.js", console_console_js),
    FILE_AT("console/gremlin.js", console_gremlin_js),
    FILE_AT("console/http.js", console_http_js),
    FILE_AT("cypher/abbreviation.js", cypher_abbreviation_js),
    FILE_AT("cypher/completion.js", cypher_completion_js),
    FILE_AT("cypher/editor.js", cypher_editor_js),
    FILE_AT("cypher/history.js", cypher_history_js),
    FILE_AT("cypher/table.js", cypher_table_js),
    FILE_AT("cypher/text.js", cypher_text_js),
    FILE_AT("cypher/words.js", cypher_words_js),
    FILE_AT("databases.js", databases_js),
    FILE_AT("dom.js", dom_js),
    FILE_AT("format.js", format_js),
    FILE_AT("graph/board.js", graph_board_js),
    FILE_AT("graph/captions.js", graph_captions_js),
    FILE_AT("graph/changes.js", graph_changes_js),
    FILE_AT("graph/explorer.js", graph_explorer_js),
    FILE_AT("graph/export.js", graph_export_js),
    FILE_AT("graph/forms.js", graph_forms_js),
    FILE_AT("graph/groups.js", graph_groups_js),
    FILE_AT("graph/inspector.js", graph_inspector_js),
    FILE_AT("graph/layout.js", graph_layout_js),
    FILE_AT("graph/looks.js", graph_looks_js),
    FILE_AT("graph/painter.js", graph_painter_js),
    FILE_AT("graph/picker.js", graph_picker_js),
    FILE_AT("graph/scene.js", graph_scene_js),
    FILE_AT("graph/search.js", graph_search_js),
    FILE_AT("graph/values.js", graph_values_js),
    FILE_AT("index.html", index_html),
    FILE_AT("indexes/creation.js", indexes_creation_js),
    FILE_AT("indexes/indexes.js", indexes_indexes_js),
    FILE_AT("indexes/named.js", indexes_named_js),
    FILE_AT("info/attributes.js", info_attributes_js),
    FILE_AT("info/beans.js", info_beans_js),
    FILE_AT("info/info.js", info_info_js),
    FILE_AT("info/load.js", info_load_js),
    FILE_AT("info/metrics.js", info_metrics_js),
    FILE_AT("info/running.js", info_running_js),
    FILE_AT("info/slow.js", info_slow_js),
    FILE_AT("libraries/codemirror.css", libraries_codemirror_css),
    FILE_AT("libraries/codemirror.js", libraries_codemirror_js),
    FILE_AT("libraries/d3-force.js", libraries_d3_force_js),
    FILE_AT("martlet.svg", martlet_svg),
    FILE_AT("overview/assessment.js", overview_assessment_js),
    FILE_AT("overview/chart.js", overview_chart_js),
    FILE_AT("overview/figures.js", overview_figures_js),
    FILE_AT("overview/overview.js", overview_overview_js),
    FILE_AT("query/advice.js", query_advice_js),
    FILE_AT("query/commands.js", query_commands_js),
    FILE_AT("query/plan.js", query_plan_js),
    FILE_AT("query/query.js", query_query_js),
    FILE_AT("query/results.js", query_results_js),
    FILE_AT("query/sample.js", query_sample_js),
    FILE_AT("query/saved.js", query_saved_js),
    FILE_AT("query/side.js", query_side_js),
    FILE_AT("query/tabs.js", query_tabs_js),
    FILE_AT("query/welcome.js", query_welcome_js),
    FILE_AT("sample/graph.cypher", sample_graph_cypher),
    FILE_AT("login.js", login_js),
    FILE_AT("server.js", server_js),
    FILE_AT("status.js", status_js),
    FILE_AT("style/base.css", style_base_css),
    FILE_AT("style/graph.css", style_graph_css),
    FILE_AT("style/parts.css", style_parts_css),
    FILE_AT("style/query.css", style_query_css),
    FILE_AT("style/views.css", style_views_css),
    FILE_AT("users/roles.js", users_roles_js),
    FILE_AT("users/users.js", users_users_js),
};

size_t martlet_web_file_count(void) { return sizeof files / sizeof files[0]; }

struct martlet_web_file martlet_web_file_at(size_t index) { return files[index]; }
